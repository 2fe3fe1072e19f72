package receipts

import (
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Mail is the saved deliveries of one conversation, the oldest first. Its methods change no element in place.
type Mail []Delivery

// After applies [Delivery.After] to each delivery. A typed prompt also proves that the conversation is on the screen,
// and a hook at the end of a turn that the turn has not failed. Mail that has expired is dropped (RCPT-4.7).
func (mail Mail) After(m Moment, examine func(Printing) Evidence) Mail {
	isLive := func(d Delivery) bool { return d.ExpiresAt == 0 || m.Now.Unix() < d.ExpiresAt }
	return mail.Where(isLive).Edit(func(d *Delivery) {
		*d = d.After(m, examine)
		d.MayBeUnseen = d.MayBeUnseen && !m.IsTyped
		d.MayFail = d.MayFail && m.Occasion != AtTurnEnd
	})
}

// AfterFailure returns the mail after an error has ended a turn at a time, which is zero for none. Unless mail has been
// printed since, all that is newer than the last successful turn comes again, with a note on the jobs (WAKE-10.2).
func (mail Mail) AfterFailure(at time.Time) Mail {
	inTurn := mail.Where(func(d Delivery) bool { return d.MayFail })
	if len(inTurn) == 0 || at.Before(inTurn.LastPrintedAt()) {
		return mail
	}

	if !slices.ContainsFunc(inTurn, func(d Delivery) bool { return d.IsAboutJobs }) {
		note := Delivery{Content: Content{IsAboutJobs: true}, Printing: Printing{At: inTurn.LastPrintedAt(), MayFail: true}}
		mail = append(slices.Clip(mail), note)
	}
	return mail.Edit(func(d *Delivery) {
		if d.MayFail {
			d.Cause = FailedTurn
		}
	})
}

// Switch describes a host's change from one conversation to another within one process.
type Switch struct {
	OpenedAt   time.Time // when the user opened the new conversation; zero if that is unknown
	Now        time.Time
	Transcript string // of the new conversation
	Offset     int64  // its length
}

// AfterSwitch returns the mail of a conversation that its session has left. What was printed there after the user had
// opened the new one went off the screen (SES-7.2). A wake-up that the host has queued may still begin its turn.
func (mail Mail) AfterSwitch(s Switch) Mail {
	return mail.Edit(func(d *Delivery) {
		switch {
		case d.Cause == NoTurn:
			d.Cause = ""
			d.At = s.Now
			d.Transcript = s.Transcript
			d.Offset = s.Offset
		case d.Cause != FailedTurn && d.MayBeUnseen && !d.At.Before(s.OpenedAt):
			d.Cause = OffScreen
		}
	})
}

// ForNextConversation returns the deliveries that pass from a conversation that was left to the next one under its
// name (RCPT-4.1). Notes about jobs stay behind, because the jobs were freed.
func (mail Mail) ForNextConversation() Mail {
	passes := func(d Delivery) bool { return !d.IsAboutJobs && (d.Cause != "" || d.IsUnconfirmed()) }
	return mail.Where(passes).Edit(func(d *Delivery) { d.Failures = 0 })
}

// WithoutOffered drops the deliveries whose pull has not committed, as a later plan shows by offering the same item
// (RCPT-1.2).
func (mail Mail) WithoutOffered(plan inbox.Plan) Mail {
	return mail.Where(func(d Delivery) bool { return !d.Uncommitted.IsIn(plan) })
}

// Pruned drops what can never be repeated. Of the mail that a conversation has, a failed turn repeats only the newest
// maxBytes, and a switch of conversations only the last [inbox.MaxWakes] deliveries.
func (mail Mail) Pruned(maxBytes int) Mail {
	pruned := slices.Clone(mail)
	turnBytes, unseen := 0, 0
	for i, d := range slices.Backward(mail) {
		if d.MayFail {
			isNewest := turnBytes == 0
			turnBytes += len(d.Text)
			pruned[i].MayFail = isNewest || turnBytes <= maxBytes || !d.IsReceived
		}
		if d.MayBeUnseen {
			unseen++
			pruned[i].MayBeUnseen = unseen <= inbox.MaxWakes
		}
	}
	return pruned.Where(func(d Delivery) bool { return !d.IsReceived || d.Cause != "" || d.MayFail || d.MayBeUnseen })
}

// NeedsEveryHook reports whether a hook after a tool has anything to confirm or to repeat.
func (mail Mail) NeedsEveryHook() bool {
	return slices.ContainsFunc(mail, func(d Delivery) bool { return !d.IsReceived || d.Cause != "" })
}

// Due returns the deliveries that must be repeated or given up.
func (mail Mail) Due() Mail { return mail.Where(func(d Delivery) bool { return d.Cause != "" }) }

// Wakes reports whether [Delivery.Wakes] is true for one of the deliveries.
func (mail Mail) Wakes(only []string) bool {
	return slices.ContainsFunc(mail, func(d Delivery) bool { return d.Wakes(only) })
}

// Count returns the number of items, without jobs.
func (mail Mail) Count() (items int64) {
	for _, d := range mail {
		items += d.Count
	}
	return items
}

// Items returns the ids of the items, as far as they are known.
func (mail Mail) Items() (ids []int64) {
	for _, d := range mail {
		ids = append(ids, d.Items...)
	}
	return ids
}

// LastPrintedAt returns when one of the deliveries was last printed, or the zero time.
func (mail Mail) LastPrintedAt() (last time.Time) {
	for _, d := range mail {
		if d.At.After(last) {
			last = d.At
		}
	}
	return last
}

// Has reports whether the mail includes a delivery as it was last printed, whatever has been learned about it since.
func (mail Mail) Has(d Delivery) bool {
	return slices.ContainsFunc(mail, func(own Delivery) bool { return own.At.Equal(d.At) && own.Text == d.Text })
}

// Where returns the deliveries that are wanted.
func (mail Mail) Where(isWanted func(Delivery) bool) Mail {
	return slices.DeleteFunc(slices.Clone(mail), func(d Delivery) bool { return !isWanted(d) })
}

// Edit returns a copy of the mail, after edit has been applied to each delivery.
func (mail Mail) Edit(edit func(*Delivery)) Mail {
	edited := slices.Clone(mail)
	for i := range edited {
		edit(&edited[i])
	}
	return edited
}
