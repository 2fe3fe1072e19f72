package receipts

import (
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Mail is the saved deliveries of one conversation, the oldest first. Its methods change no element in place.
type Mail []Delivery

// After returns the mail at a moment. examine is as in [Delivery.After]. failedAt returns when an error has ended the
// conversation's last turn, or the zero time. It is called only if that matters.
func (mail Mail) After(m Moment, examine func(Printing) Evidence, failedAt func() time.Time) Mail {
	judged := mail.Edit(func(d *Delivery) { *d = d.After(m, examine) })

	mayFollowFailure := m.Occasion == AtRest || m.Occasion == AtPrompt || m.Occasion == AfterLeaving
	if inTurn := judged.InTurn(); mayFollowFailure && len(inTurn) > 0 && !failedAt().Before(inTurn.LastPrintedAt()) {
		judged = judged.afterFailure()
	}

	for i, before := range mail {
		judged[i].MayFail = judged[i].MayFail && !before.hasGivenWay(m)
		judged[i].MayBeUnseen = judged[i].MayBeUnseen && !m.IsTyped // that proves the conversation to be on the screen
	}
	return judged.Where(func(d Delivery) bool { return !d.isNeedless(m) })
}

// hasGivenWay reports whether the delivery's turn has ended well, or a prompt has taken its place. The user may have
// stopped that turn, so a later error must not start its work again (WAKE-10.2).
func (d Delivery) hasGivenWay(m Moment) bool {
	isOwnPrompt := d.isOfStart() || d.AwaitsTurn && m.IsWakeUp
	isOtherTurn := m.Turn != d.Turn && !d.AwaitsTurn
	return m.Occasion == AtTurnEnd || m.Occasion == AtPrompt && !isOwnPrompt && (m.IsTyped || isOtherTurn)
}

// isNeedless reports whether the delivery asks an agent to go on that its user has stopped, or that has done so.
func (d Delivery) isNeedless(m Moment) bool {
	return d.Form == GoOn && (d.Cause == Interrupted || d.Cause != "" && m.Occasion == AtTurnEnd)
}

// afterFailure returns the mail after an error has ended its turn. What the conversation lacks may wake it. For the rest,
// one line asks it to go on (WAKE-10.2). The deliveries keep their indexes, and a second call changes nothing.
func (mail Mail) afterFailure() Mail {
	inTurn := mail.InTurn()
	goOn := Delivery{
		Content:  Content{Form: GoOn, IsAboutJobs: true},
		Printing: Printing{At: inTurn.LastPrintedAt(), Cause: FailedTurn, MayFail: true},
		Failures: inTurn.Failures(),
	}

	hasWork := false
	failed := mail.Edit(func(d *Delivery) {
		switch {
		case !d.MayFail:
		case !d.IsAboutJobs && (d.isLost() || d.IsLostWithTurn):
			d.Cause = FailedTurn
			d.IsReceived = false
		default:
			hasWork = true
			goOn.Items = append(goOn.Items, d.Items...)
			d.MayFail = !d.IsReceived // it may yet turn out to be lost
		}
	})
	if !hasWork {
		return failed
	}

	goOn.Items = slices.Compact(slices.Sorted(slices.Values(goOn.Items)))
	if i := slices.IndexFunc(failed, func(d Delivery) bool { return d.Form == GoOn }); i >= 0 {
		failed[i] = goOn
		return failed
	}
	return append(failed, goOn)
}

// Switch describes a host's change from one conversation to another within one process.
type Switch struct {
	OpenedAt   time.Time // when the user opened the new conversation; zero if that is unknown
	Now        time.Time
	Transcript string // of the new conversation
	Offset     int64  // its length
}

// AfterSwitch returns the mail of a conversation that its session has left. What that got after the user had opened the
// new one went off the screen (SES-7.2). A wake-up that the host has queued may still begin its turn.
func (mail Mail) AfterSwitch(s Switch) Mail {
	return mail.Edit(func(d *Delivery) {
		switch {
		case d.AwaitsTurn && (d.Cause == NoTurn || d.Cause == InDoubt):
			d.Cause = ""
			d.At = s.Now
			d.Transcript = s.Transcript
			d.Offset = s.Offset
		case d.Cause == "" && d.MayBeUnseen && !d.At.Before(s.OpenedAt):
			d.Cause = OffScreen
		}
	})
}

// Bequeath divides the mail of a conversation that was left. passing goes to the next one under its name (RCPT-4.1).
// staying belongs to a turn that still runs. Notes about jobs are in neither, because the jobs were freed.
func (mail Mail) Bequeath() (passing, staying Mail) {
	for _, d := range mail {
		switch {
		case d.IsAboutJobs:
		case d.Cause != "":
			d.MayFail = false
			d.Failures = 0
			passing = append(passing, d)
		case d.IsMisplaced(), d.IsUnconfirmed() && d.AwaitsTurn:
			passing = append(passing, d)
		case d.IsUnconfirmed():
			staying = append(staying, d)
		}
	}
	return passing, staying
}

// WithPulled adds the deliveries of a new pull. They take over their items from older ones, which were lost or whose
// pull has not committed (RCPT-1.2). repeated has those parts of the lost ones.
func (mail Mail) WithPulled(pulled Mail) (all, repeated Mail) {
	older := slices.Clone(mail)
	for _, fresh := range pulled {
		isFresh := func(id int64) bool { return slices.Contains(fresh.Items, id) }
		var earlier Mail
		for i, old := range older {
			if slices.ContainsFunc(old.Items, isFresh) && slices.Contains(old.Subscriptions, fresh.Subscriptions[0]) {
				older[i].Items = slices.DeleteFunc(slices.Clone(old.Items), isFresh)
				old.Items = slices.DeleteFunc(slices.Clone(old.Items), func(id int64) bool { return !isFresh(id) })
				earlier = append(earlier, old)
			}
		}
		all = append(all, fresh.withCountsOf(earlier)...)
		repeated = append(repeated, earlier.Where(Delivery.isLost)...)
	}

	hasContent := func(d Delivery) bool { return len(d.Items) > 0 || d.IsAboutJobs || d.EarlierText != "" }
	return append(older.Where(hasContent), all...), repeated
}

// withCountsOf returns the delivery of a pull with the counts of the earlier ones whose items it has. Newer items become a
// delivery of their own, so that they are not given up with those.
func (d Delivery) withCountsOf(earlier Mail) Mail {
	if len(earlier) == 0 {
		return Mail{d}
	}

	again := d
	for _, old := range earlier {
		counted := old.Repeated(Printing{})
		again.Losses = max(again.Losses, counted.Losses)
		again.Drops = max(again.Drops, counted.Drops)
		again.Failures = max(again.Failures, counted.Failures)
	}

	firstNew := slices.Index(d.Items, slices.Max(earlier.Items())) + 1
	if firstNew == len(d.Items) {
		return Mail{again}
	}
	again.Items, d.Items = d.Items[:firstNew], d.Items[firstNew:]
	again.Through = d.Items[0] - 1
	again.Counts = inbox.Counts{}
	return Mail{again, d}
}

// Seek describes a position that the user has set.
type Seek struct {
	Subscription, Subscriber string
	IsShared                 bool // all subscribers have that position
	Position                 int64
}

// AfterSeek forgets the items up to a new position, so that their loss cannot move it back (RCPT-4.8). Jobs keep their
// leases, and the agent may still be working on received mail, so both stay.
func (mail Mail) AfterSeek(s Seek) (rest Mail) {
	for _, d := range mail {
		hasPosition := slices.Equal(d.Subscriptions, []string{s.Subscription}) && (s.IsShared || d.Subscriber == s.Subscriber)
		if !hasPosition || d.IsAboutJobs || !d.isOpen() {
			rest = append(rest, d)
			continue
		}

		d.Items = slices.DeleteFunc(slices.Clone(d.Items), func(id int64) bool { return id <= s.Position })
		if len(d.Items) > 0 {
			rest = append(rest, d)
		}
	}
	return rest
}

// maxReceived is how many received deliveries stay saved, in case their turn fails or was off the screen.
const maxReceived = inbox.MaxWakes

// Pruned drops the deliveries of which the agent will never be told again.
func (mail Mail) Pruned() Mail {
	var pruned Mail
	settled := 0
	for _, d := range slices.Backward(mail) {
		switch {
		case d.isOpen():
			pruned = append(pruned, d)
		case (d.MayFail || d.MayBeUnseen) && settled < maxReceived:
			settled++
			pruned = append(pruned, d)
		}
	}
	slices.Reverse(pruned)
	return pruned
}

// isOpen reports whether the delivery needs a verdict, or something must be done about the one that it has.
func (d Delivery) isOpen() bool { return !d.IsReceived || d.Cause != "" || d.IsMisplaced() }

// NeedsEveryHook reports whether a hook after a tool has anything to do for the mail.
func (mail Mail) NeedsEveryHook() bool { return slices.ContainsFunc(mail, Delivery.isOpen) }

// Due returns the deliveries of which the session itself must tell the agent, or that it must give up. The inbox
// delivers the other lost ones.
func (mail Mail) Due() Mail {
	return mail.Where(func(d Delivery) bool { return d.Cause != "" && !d.BelongsInInbox() })
}

// Returned returns the lost deliveries that the inbox has taken back.
func (mail Mail) Returned() Mail {
	return mail.Where(func(d Delivery) bool { return d.Place == Unread && !d.IsMisplaced() })
}

// Quiet returns the ids of the lost items that must neither begin nor continue a turn (RCPT-4.2).
func (mail Mail) Quiet() []int64 {
	return mail.Where(func(d Delivery) bool { return d.isLost() && !d.Wakes(nil) }).Items()
}

// InTurn returns the deliveries whose turn may yet fail, or has just failed.
func (mail Mail) InTurn() Mail { return mail.Where(func(d Delivery) bool { return d.MayFail }) }

// Failures returns how often the agent has been told again of one of the deliveries after a failed turn.
func (mail Mail) Failures() (most int) {
	for _, d := range mail {
		most = max(most, d.Failures)
	}
	return most
}

// Wakes reports whether [Delivery.Wakes] is true for a delivery that the inbox does not count as unread.
func (mail Mail) Wakes(only []string) bool {
	return slices.ContainsFunc(mail, func(d Delivery) bool { return d.Place != Unread && d.Wakes(only) })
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

// Index finds a delivery as it was last printed, whatever has been learned about it since. It returns -1 for none.
func (mail Mail) Index(d Delivery) int {
	return slices.IndexFunc(mail, func(own Delivery) bool {
		isSameContent := own.Form == d.Form && slices.Equal(own.Items, d.Items) && slices.Equal(own.Subscriptions, d.Subscriptions)
		return own.At.Equal(d.At) && isSameContent && own.EarlierText == d.EarlierText
	})
}

// Has reports whether Index finds a delivery.
func (mail Mail) Has(d Delivery) bool { return mail.Index(d) >= 0 }

// Without returns the deliveries that others does not have.
func (mail Mail) Without(others Mail) Mail {
	return mail.Where(func(d Delivery) bool { return !others.Has(d) })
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
