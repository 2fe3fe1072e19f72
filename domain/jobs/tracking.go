package jobs

import (
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/domain/inbox"
)

// This file says what has become of an item in a subscription, and why it has not arrived (ASK-2).
// It uses only what is stored: no record says that a pull has printed an item, or what an earlier filter
// made of it.

// State is the processing state of an item.
type State string

// The values of State. The first five have the same meaning as the library's job states (LIB-11).
const (
	Waiting     State = "waiting"
	Running     State = "running"
	Retrying    State = "retrying"
	Done        State = "done"
	Dead        State = "dead"
	Passed      State = "passed"       // all readers are past it, and a pull would have left no record
	Skipped     State = "skipped"      // the position is past it, but it was never leased
	Rejected    State = "rejected"     // rejected by the current filter
	FilterError State = "filter_error" // the current filter fails on it
	Expired     State = "expired"
	Broken      State = "broken" // the subscription's rules cannot be used
)

// Word returns the label that users see for the state. It avoids "passed", which could be mistaken for a build result.
func (s State) Word() string {
	if s == Passed {
		return "moved past"
	}
	return strings.ReplaceAll(string(s), "_", " ")
}

// OfJob returns the library's name for the state (LIB-11.1). The library uses a single name for all items that no
// worker will receive.
func (s State) OfJob() string {
	switch s {
	case Done, Dead, Running, Retrying, Waiting:
		return string(s)
	}
	return string(Skipped)
}

// FilterOutcome is the result of running the current filter on an item. The zero value is a match.
type FilterOutcome struct {
	Rejects   bool
	Error     string
	IsUntried bool // the time budget for filters ran out first
}

// Facts is the stored state of an item in a subscription.
type Facts struct {
	Subscription inbox.Subscription
	Bindings     []inbox.Binding
	Item         inbox.Item    // its ID is 0 while it is a scheduled message
	Ack          *inbox.Ack    // nil if there is none
	Lease        *inbox.Lease  // nil if there is none
	History      inbox.History // the item's failures in this subscription
	// KeyHolder is the job that holds the item's key, which may be the item itself. It is 0 unless the subscription
	// uses order by key.
	KeyHolder int64
	Filter    FilterOutcome
	Now       int64
}

// Delivery is the state of an item in one subscription. Commands print it in their JSON output.
type Delivery struct {
	Subscription string `json:"subscription"`
	State        State  `json:"state"`
	IsJob        bool   `json:"-"`               // the subscription leases its items
	CanRetry     bool   `json:"-"`               // it is dead, and would be delivered if it were unparked
	Owner        string `json:"owner,omitempty"` // who acked it, or held its last lease
	At           int64  `json:"at,omitempty"`    // when it was acked, leased, released or parked
	Until        int64  `json:"until,omitempty"` // when its lease expires or its retry backoff ends
	Attempts     int64  `json:"attempts,omitempty"`
	Note         string `json:"note,omitempty"`
	Error        string `json:"error,omitempty"` // error from its last attempt, the filter or the rules
	// Filter is the subscription's filter. It is set only if the filter rejects the item or fails on it.
	Filter   string   `json:"filter,omitempty"`
	PassedBy []string `json:"passed_by,omitempty"` // the subscribers whose positions are past it
	WaitsFor []string `json:"waits_for,omitempty"` // the other subscribers
	Behind   int64    `json:"behind,omitempty"`    // the job with the same key that it is waiting for
	// Resume is the command that reopens the conversation from a runner's last attempt.
	Resume      string `json:"resume,omitempty"`
	Explanation string `json:"explanation"` // for display; omits Note and Error

	// RetryingSince is the time of the first failure in the current round. It is set only while the job is retrying.
	RetryingSince int64  `json:"retrying_since,omitempty"`
	Postponed     string `json:"postponed,omitempty"` // the handler's reason, while it is postponed
	// PostponedAgainAt is the time of the latest postponement if the job is currently postponed and has been postponed
	// several times in a row. Otherwise it is 0.
	PostponedAgainAt int64 `json:"-"`

	Round int64 `json:"-"` // starts at 1; increases when the job starts over after a failure
	// Failures counts the failures in all rounds. Consecutive postponements count as one.
	Failures int64 `json:"-"`
}

// NeedsFilter reports whether the item's state depends on the filter. The filter has no effect on an item that has an
// ack or a lease.
func (f Facts) NeedsFilter() bool {
	return f.Ack == nil && f.Lease == nil && f.Subscription.Rules.Filter != ""
}

// State returns the item's processing state.
func (f Facts) State() State {
	rules, hasLease := f.Subscription.Rules, f.Lease != nil
	isPassed := f.isPassed()
	switch {
	case f.Ack != nil:
		return Done
	case hasLease && f.Lease.IsParked(rules, f.Now):
		return Dead
	case hasLease && f.Lease.Held(f.Now):
		return Running
	case f.Subscription.Broken != "":
		return Broken
	case f.Filter.Error != "":
		return FilterError
	case f.Filter.Rejects:
		return Rejected
	case isPassed && !hasLease && !GrantsLeases(rules):
		return Passed
	case f.Item.Expired(f.Now):
		return Expired
	case hasLease && !inbox.HasBegun(*f.Lease):
		return Waiting
	case hasLease:
		return Retrying
	case isPassed:
		return Skipped
	}
	return Waiting
}

// IsUnread reports whether the item counts as unread, meaning that a pull could deliver it now if its key were free and
// the subscription's rules were usable (VIEW-9.5).
func (f Facts) IsUnread() bool {
	switch f.State() {
	case Waiting, Broken, FilterError:
		return true
	case Retrying:
		return !f.Lease.Live(f.Now)
	}
	return false
}

// ExpiresBeforeRetry reports whether an item that was released or unparked will not be redelivered, because it will
// have expired by the time its retry is due (ACK-3.18).
func (f Facts) ExpiresBeforeRetry() bool {
	state := f.State()
	return f.Lease != nil && (state == Expired || state == Retrying && f.Item.Expired(f.Lease.Until))
}

// MaySupersede reports whether pulls under these rules may skip some unread items in favor of newer ones, which makes
// the unread count only an upper bound (VIEW-9.8).
func MaySupersede(rules inbox.Rules, unread int64) bool {
	switch rules.Select {
	case inbox.Latest:
		return unread > rules.Limit
	case inbox.LatestPerKey:
		return unread > 1
	}
	return false
}

// GrantsLeases reports whether a pull under these rules leases its items (PULL-5).
func GrantsLeases(rules inbox.Rules) bool {
	return rules.Share == inbox.One && rules.Consume == inbox.OnAck
}

// TracksWork reports whether a subscription's items are treated as jobs, because each one goes to a single reader or
// requires an ack.
func TracksWork(sub inbox.Subscription) bool {
	return sub.Rules.Share == inbox.One || sub.Rules.Consume == inbox.OnAck
}

func (f Facts) isPassed() bool {
	if isScheduled := f.Item.ID == 0; isScheduled {
		return false
	}
	if f.Subscription.Rules.Share == inbox.One {
		return f.Item.ID <= f.Subscription.Scan
	}
	passed, others := f.subscribers()
	return len(passed) > 0 && len(others) == 0
}

// subscribers divides the subscribers into those whose positions are past the item, and the others.
func (f Facts) subscribers() (passed, others []string) {
	awaitsFirstLease := f.Lease != nil && !inbox.HasBegun(*f.Lease)
	for _, b := range f.Bindings {
		if bound := (inbox.BoundSubscription{Subscription: f.Subscription, Binding: b}); f.Item.ID <= bound.Position() && !awaitsFirstLease {
			passed = append(passed, b.Subscriber)
		} else {
			others = append(others, b.Subscriber)
		}
	}
	return passed, others
}

// Delivery returns the item's state together with the supporting details.
func (f Facts) Delivery() Delivery {
	d := Delivery{Subscription: f.Subscription.Name, State: f.State()}
	if l := f.Lease; l != nil && inbox.HasBegun(*l) {
		d.Owner, d.At, d.Attempts = l.Owner, l.Granted, l.Attempts
		if l.Live(f.Now) {
			d.Until = l.Until
		}
		f.addFailures(&d)
	}
	d.Round, d.Failures = f.progress()
	d.IsJob = GrantsLeases(f.Subscription.Rules)

	switch d.State {
	case Done:
		d.Owner, d.At, d.Note = f.Ack.Owner, f.Ack.At, f.Ack.Note
	case Dead:
		d.At, d.CanRetry = f.Lease.Until, !f.Item.Expired(f.Now)
	case Broken:
		d.Error = f.Subscription.Broken
	case FilterError:
		d.Filter, d.Error = f.Subscription.Rules.Filter, f.Filter.Error
	case Rejected:
		d.Filter = f.Subscription.Rules.Filter
	case Waiting, Passed:
		d.PassedBy, d.WaitsFor = f.subscribers()
	}

	if d.State == Waiting && f.KeyHolder != f.Item.ID {
		d.Behind = f.KeyHolder
	}
	d.Explanation = f.explain(d)
	return d
}

// progress returns the job's current round, and how many failures its history has had.
func (f Facts) progress() (round, failures int64) {
	if len(f.History) == 0 {
		return 1, 0
	}
	last := f.History[len(f.History)-1]
	if last.RoundEnded {
		return last.Round + 1, last.Number
	}
	return last.Round, last.Number
}

// addFailures adds what the current round of a job with a lease says about it (ACK-4.6, ACK-4.7).
func (f Facts) addFailures(d *Delivery) {
	if last, found := f.History.LastError(*f.Lease, d.State == Dead); found {
		d.Error = last.Error
		if d.State == Dead && last.Attempt != d.Attempts {
			d.Error = fmt.Sprintf("in attempt %d: %s", last.Attempt, last.Error)
		}
	}

	if round := f.History.CurrentRound(); d.State == Retrying && len(round) > 0 {
		d.RetryingSince = round[0].At
		if postponement, found := round.Postponement(*f.Lease); found {
			d.Postponed = postponement.Error
			// The record has the time of the first postponement, and the lease that of the last. A shutdown gives the job
			// back too, but without a delay.
			if l := f.Lease; l.Granted > postponement.At && l.Until > l.Granted {
				d.PostponedAgainAt = l.Granted
			}
		}
	}
}

// Trial is the result of running a filter and a template on one item, for subscribe --dry-run (ASK-5).
type Trial struct {
	Item    int64  `json:"item"`
	Result  string `json:"result"`          // Match, TemplateError, or the state Rejected, FilterError or Expired
	Text    string `json:"text,omitempty"`  // what a pull would print
	Error   string `json:"error,omitempty"` // error from the filter or the template
	Payload []byte `json:"-"`

	Truncated bool `json:"truncated,omitempty"` // Text contains only the start of the payload
}

// The values of Trial.Result for an item that a pull would deliver.
const (
	Match         = "match"
	TemplateError = "template_error"
)
