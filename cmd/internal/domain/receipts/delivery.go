// Package receipts decides whether the mail that a hook or a waiter has printed is in its agent's conversation, and
// when it comes again (RCPT-1 to RCPT-6). It reads no file, process or clock.
//
// A host can drop what was printed, for example when its user presses Esc. So each [Delivery] is saved, and two
// witnesses are heard: the later hooks, and the host's transcript. Neither suffices alone, because hooks also run after
// a host has dropped mail, and the transcript has a private format and lags. Start with [Delivery.After] in receipt.go.
package receipts

import (
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/jobs"
)

// Delivery is printed mail that may have to be repeated. It is stored as JSON.
type Delivery struct {
	Content
	Printing

	// These count its repeats.
	Losses   int `json:"losses,omitempty"`   // after the host has lost it, in any way
	Drops    int `json:"drops,omitempty"`    // those of Losses that may have woken the session
	Failures int `json:"failures,omitempty"` // after a failed turn
}

// Content is what a repeat prints: either the text of some items, or a note about the session's jobs. The text of a job
// is never repeated, because the job may be done or with another agent by then (JOB-3.6).
type Content struct {
	Text          string   `json:"text,omitempty"`
	Items         []int64  `json:"items,omitempty"` // the ids in Text; an earlier release has stored only Count
	Count         int64    `json:"count,omitempty"`
	Subscriptions []string `json:"subscriptions,omitempty"` // those that have delivered it
	IsQuiet       bool     `json:"quiet,omitempty"`         // it must not wake an idle session
	ExpiresAt     int64    `json:"expires_at,omitempty"`    // the Unix second at which the last of its items expires; 0 for never

	IsAboutJobs bool           `json:"jobs,omitempty"`
	GoneJobs    []jobs.GoneJob `json:"gone,omitempty"` // the jobs of which it has said that they are no longer held
}

// Printing is the last time that a delivery was printed, with what has been learned since.
type Printing struct {
	At         time.Time `json:"at"`
	Beginning  string    `json:"beginning,omitempty"` // of the printed text, by which it is found in Transcript
	Transcript string    `json:"transcript,omitempty"`
	Offset     int64     `json:"offset,omitempty"`      // the text is not logged before this byte
	GreetingAt int64     `json:"greeting_at,omitempty"` // likewise for the session's greeting, or NoGreeting

	// Uncommitted is one of its items, until its pull is known to have committed.
	Uncommitted Offer `json:"uncommitted,omitzero"`

	Turn       string `json:"turn,omitempty"`        // the host's id of its turn; empty until that has begun
	AwaitsTurn bool   `json:"awaits_turn,omitempty"` // it becomes a prompt, as a wake-up does, which has not been seen yet
	WentOn     bool   `json:"went_on,omitempty"`     // a later hook has run in its turn, after tools or at the end

	IsReceived bool  `json:"received,omitempty"`
	Cause      Cause `json:"cause,omitempty"` // why it must be repeated; empty if it need not be

	// A received delivery stays saved while one of these is true.
	MayFail     bool `json:"may_fail,omitempty"`      // no turn has ended well since (WAKE-10.2)
	MayBeUnseen bool `json:"may_be_unseen,omitempty"` // its conversation may have left the screen (SES-7.2)
}

// NoGreeting is the offset of the greeting in a transcript that must not prove any mail absent.
const NoGreeting = -1

// Offer is an item as one subscription delivers it.
type Offer struct {
	Subscription string `json:"subscription"`
	Item         int64  `json:"item"`
}

// IsIn reports whether a plan delivers the item. The zero Offer is in no plan.
func (o Offer) IsIn(plan inbox.Plan) bool {
	return slices.ContainsFunc(plan.Batches, func(batch inbox.Batch) bool {
		return batch.Subscription.Name == o.Subscription && slices.Contains(batch.Items, o.Item)
	})
}

// Cause says why a delivery is repeated. The values are stored, and tundish log --json prints them.
type Cause string

// The values of Cause.
const (
	FailedTurn  Cause = "failed turn" // an error of the model's API has ended its turn
	OffScreen   Cause = "off screen"  // it went to a conversation that the user had left
	Interrupted Cause = "interrupted" // its turn was cut short, as by Esc, a refusal or a kill
	Dropped     Cause = "dropped"     // its turn has gone on without it
	NoTurn      Cause = "no turn"     // its wake-up has begun no turn
	Compacted   Cause = "compacted"   // only the summarizer of a compaction has read it
)

// isLoss reports whether the cause is that the conversation lacks the mail.
func (c Cause) isLoss() bool { return c == Interrupted || c.isDrop() }

// isDrop reports whether the host has lost the mail although nobody has stopped the agent.
func (c Cause) isDrop() bool { return c == Dropped || c == NoTurn || c == Compacted }

// These limit how often lost mail is repeated (RCPT-4.3). The second is lower, because such a repeat may cost a
// wake-up, and only the transcript says that it is needed.
const (
	MaxLosses = 5
	MaxDrops  = 2
)

// IsExhausted reports whether the delivery is lost again, and has been repeated too often.
func (d Delivery) IsExhausted() bool {
	return d.Cause.isLoss() && d.Losses >= MaxLosses || d.Cause.isDrop() && d.Drops >= MaxDrops
}

// DiscreditsTranscript reports whether giving up the delivery means that its session's transcript proves nothing any
// more. A host that drops the same mail each time has more probably changed how it logs mail (RCPT-2.3).
func (d Delivery) DiscreditsTranscript() bool { return d.Cause == Dropped && d.IsExhausted() }

// Wakes reports whether the repeat may begin or continue a turn (RCPT-4.2). only lists the subscriptions whose items
// wake the session, or is nil for all.
func (d Delivery) Wakes(only []string) bool {
	if d.Cause == FailedTurn || d.Cause == OffScreen {
		return true
	}

	isListed := func(name string) bool { return slices.ContainsFunc(only, inbox.Subscription{Name: name}.Called) }
	wouldWakeIfNew := !d.IsQuiet && (only == nil || slices.ContainsFunc(d.Subscriptions, isListed))
	mayFollowEsc := d.Cause == Compacted && !d.WentOn // the user may have compacted after taking back a prompt
	return d.Cause.isDrop() && !mayFollowEsc && wouldWakeIfNew
}

// Repeated returns the delivery after it has been printed again.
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

	d.Printing = again
	return d
}

// IsUnconfirmed reports whether the delivery is neither received nor due to be repeated.
func (d Delivery) IsUnconfirmed() bool { return !d.IsReceived && d.Cause == "" }
