// Package receipts decides whether the mail that a hook or a waiter has printed is in its agent's conversation, and
// what follows if it is not (RCPT-1 to RCPT-6). It reads no file, process or clock.
//
// A host can drop what was printed, for example when its user presses Esc. So the ids of each [Delivery] are saved, and
// two witnesses are heard: the later hooks, and the host's transcript. Neither suffices alone, because hooks also run
// after a host has dropped mail, and the transcript has a private format and lags. Start with the table in verdict.go.
package receipts

import (
	"slices"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/sessionjobs"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Delivery is something that was printed for an agent, and may not have reached it. It is stored as JSON.
type Delivery struct {
	Content
	Printing

	// These count how often it was printed again.
	Losses   int `json:"losses,omitempty"`   // after the host has lost it, in any way
	Drops    int `json:"drops,omitempty"`    // those of Losses that may have woken the session
	Failures int `json:"failures,omitempty"` // after a failed turn
}

// Content says what was printed: the items of one subscription, or a note about the session's jobs. A job is never
// printed again, because it may be done or with another agent by then (JOB-3.6).
type Content struct {
	Form          Form     `json:"form,omitempty"`
	Items         []int64  `json:"items,omitempty"`
	Subscriptions []string `json:"subscriptions,omitempty"` // only jobs and the mail of 0.10.0 have several
	IsQuiet       bool     `json:"quiet,omitempty"`         // it must not wake an idle session

	// These let the inbox make Items unread again. Mail that a release up to 0.10.0 has saved lacks them.
	Subscriber string       `json:"subscriber,omitempty"`
	Through    int64        `json:"through,omitempty"` // the position after the pull
	Counts     inbox.Counts `json:"counts,omitzero"`   // what its status line has reported

	IsAboutJobs bool                  `json:"jobs,omitempty"`
	GoneJobs    []sessionjobs.GoneJob `json:"gone,omitempty"` // the jobs of which it has said that they are no longer held

	// EarlierText is mail that a release up to 0.9.0 has saved without its ids.
	EarlierText string `json:"text,omitempty"`
}

// Form says how a delivery tells the agent of its items.
type Form string

// The values of Form, which are stored.
const (
	InFull   Form = ""
	Answered Form = "answered" // in full, after a line that says that another conversation has answered them
	Mention  Form = "mention"  // one line says that they may not have arrived
	GoOn     Form = "go on"    // one line asks the agent to go on with them, after an error has ended its turn
)

// Printing is the last time that a delivery was printed, with what has been learned since.
type Printing struct {
	At time.Time `json:"at"`
	Fingerprint
	Transcript string `json:"transcript,omitempty"`
	Offset     int64  `json:"offset,omitempty"`      // the text is not logged before this byte
	GreetingAt int64  `json:"greeting_at,omitempty"` // likewise for the session's greeting, or NoGreeting
	IsDetached bool   `json:"detached,omitempty"`    // its turn can go on after the session has left the conversation

	Turn       string `json:"turn,omitempty"`        // the host's id of its turn; empty until that has begun
	AwaitsTurn bool   `json:"awaits_turn,omitempty"` // it becomes a prompt, as a wake-up does, which has not been seen yet
	WentOn     bool   `json:"went_on,omitempty"`     // a later hook has run in its turn, after tools or at the end

	IsReceived bool  `json:"received,omitempty"`
	Cause      Cause `json:"cause,omitempty"` // why the agent must be told again; empty if it need not be
	Place      Place `json:"place,omitempty"`

	// A received delivery stays saved while one of these is true.
	MayFail     bool `json:"may_fail,omitempty"`      // its turn has neither ended well nor given way to another (WAKE-10.2)
	MayBeUnseen bool `json:"may_be_unseen,omitempty"` // its conversation may have left the screen (SES-7.2)

	// IsLostWithTurn says that a release up to 0.9.0 has saved it, which kept no evidence of an answer.
	IsLostWithTurn bool `json:"lost_with_turn,omitempty"`
}

// NoGreeting is the offset of the greeting in a transcript that must not prove any mail absent.
const NoGreeting = -1

// Place says what the inbox holds of a delivery's items.
type Place string

// The values of Place, which are stored.
const (
	Read      Place = ""
	Unread    Place = "unread"    // they were lost, so any pull may deliver them again
	Overtaken Place = "overtaken" // they were lost but stay read, because their subscription has moved on
)

// Cause says why the agent is told of a delivery again. The values are stored, and tundish log --json prints them.
type Cause string

// The values of Cause.
const (
	FailedTurn  Cause = "failed turn" // an error of the model's API has ended its turn
	OffScreen   Cause = "off screen"  // it went to a conversation that the user had left
	Interrupted Cause = "interrupted" // its turn was cut short, as by Esc, a refusal or a kill
	Dropped     Cause = "dropped"     // its turn has gone on without it
	NoTurn      Cause = "no turn"     // its wake-up has begun no turn
	Compacted   Cause = "compacted"   // only the summarizer of a compaction has read it
	InDoubt     Cause = "in doubt"    // nothing shows whether the agent has acted on it
)

// isLoss reports whether the cause is that the host has lost the mail.
func (c Cause) isLoss() bool { return c == Interrupted || c.isDrop() }

// isDrop reports whether the host has lost the mail although nobody has stopped the agent.
func (c Cause) isDrop() bool { return c == Dropped || c == NoTurn || c == Compacted }

// These limit how often lost mail comes again (RCPT-4.3). The second is lower, because such a repeat may cost a
// wake-up, and only the transcript says that it is needed.
const (
	MaxLosses = 5
	MaxDrops  = 2
)

// IsUnconfirmed reports whether the delivery is neither received nor lost.
func (d Delivery) IsUnconfirmed() bool { return !d.IsReceived && d.Cause == "" }

// isLost reports whether the conversation is known to lack the delivery.
func (d Delivery) isLost() bool {
	return d.Cause.isLoss() || d.Cause == FailedTurn && d.Form != GoOn
}

// IsExhausted reports whether the delivery is lost again, and has come too often.
func (d Delivery) IsExhausted() bool {
	return d.Cause.isLoss() && d.Losses >= MaxLosses || d.Cause.isDrop() && d.Drops >= MaxDrops
}

// DiscreditsTranscript reports whether giving up the delivery means that its session's transcript proves nothing any
// more. A host that drops the same mail each time has more probably changed how it logs mail (RCPT-2.3).
func (d Delivery) DiscreditsTranscript() bool { return d.Cause == Dropped && d.IsExhausted() }

// BelongsInInbox reports whether the delivery's items should be unread (RCPT-4.1).
func (d Delivery) BelongsInInbox() bool {
	isOfPull := d.Form == InFull && d.Through > 0
	return d.isLost() && isOfPull && d.Place != Overtaken && !d.IsExhausted()
}

// IsMisplaced reports whether the inbox must make the delivery's items unread, or read again.
func (d Delivery) IsMisplaced() bool { return d.BelongsInInbox() != (d.Place == Unread) }

// Wakes reports whether telling the agent again may begin or continue a turn (RCPT-4.2). only lists the subscriptions
// whose items wake the session, or is nil for all.
func (d Delivery) Wakes(only []string) bool {
	if d.Cause == FailedTurn || d.Cause == OffScreen {
		return true
	}

	isListed := func(name string) bool { return slices.ContainsFunc(only, inbox.Subscription{Name: name}.Called) }
	wouldWakeIfNew := !d.IsQuiet && d.Form != Mention && (only == nil || slices.ContainsFunc(d.Subscriptions, isListed))
	mayFollowEsc := d.Cause == Compacted && !d.WentOn // the user may have compacted after taking back a prompt
	return d.Cause.isDrop() && !mayFollowEsc && wouldWakeIfNew
}

// NextForm returns the form in which the agent is told of the delivery again.
func (d Delivery) NextForm() Form {
	switch {
	case d.Cause == InDoubt:
		return Mention
	case d.Cause == OffScreen && d.Form == InFull:
		return Answered
	}
	return d.Form
}

// Repeated returns the delivery after the agent has been told of it again.
func (d Delivery) Repeated(again Printing) Delivery {
	if d.Cause == FailedTurn {
		d.Failures++
	}
	if d.Cause.isLoss() {
		d.Losses++
	}
	if d.Cause.isDrop() {
		d.Drops++
	}

	d.Form = d.NextForm()
	d.Printing = again
	d.MayFail = d.MayFail && d.Form != Mention && d.Form != Answered // these give the agent no work
	return d
}
