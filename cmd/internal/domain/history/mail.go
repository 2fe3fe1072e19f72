package history

import (
	"github.com/tundish-go/tundish/domain/forges"
)

// Mail is what is known about an item that an event refers to.
type Mail struct {
	ID    int64
	Queue string // empty if the inbox no longer has the item
	Text  string // the text of a message or of news; for other items, a summary of the payload

	// Only screens use these, in place of Text (LOG-6.2).
	Title string // of a checklist's task
	JSON  string // the beginning of a payload that has nothing to sum it up; see [ShortJSON]

	// These describe a message.
	From, To string
	Re       int64 // the message that it answers
	Asks     bool  // its sender has waited for the answer
	Unread   bool

	// These describe news of a branch.
	NewsKind string // as in the poller's payloads, such as "failed"
	Branch   string
	Forge    forges.Kind
}

// IsGone reports whether the item was withdrawn, or removed by retention or by hand.
func (m Mail) IsGone() bool { return m.Queue == "" }

// Entry is an event with its mail, which is in the order of Items.
type Entry struct {
	Event
	Mail []Mail
	// WakeUps has those that the entry's mail has caused, after [JoinWakeUps].
	WakeUps []Event
}

// The verdicts that are the Reason of Checks.
const (
	checksFailed = "failed"
	checksPassed = "passed"
)

// OfNews returns the event for an item that the poller has published. newsKind is the field "kind"
// of the item's payload. The caller fills in the branch.
func OfNews(id int64, newsKind string) Event {
	event := Event{Kind: News, Items: []int64{id}, Reason: newsKind}
	switch newsKind {
	case checksFailed, checksPassed, "unconfirmed":
		event.Kind = Checks
	case "review", "comment":
		event.Kind = Review
	}
	return event
}
