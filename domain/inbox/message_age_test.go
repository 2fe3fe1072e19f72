package inbox_test

import (
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: SES-12.1
func TestOldMessageShowsItsAge(t *testing.T) {
	item := inbox.Item{ID: 1, Queue: "mail:b", Payload: inbox.Message{From: "a", Text: "go"}.JSON(), CreatedAt: 1000}
	for age, shown := range map[int64]string{
		-5: "", 600: "", 601: ", sent 10 minutes ago", 7199: ", sent 119 minutes ago", 7200: ", sent 2 hours ago", 432000: ", sent 5 days ago",
	} {
		want := "[mail:b#1] from a" + shown + "; to answer: tundish reply 1 '…'\ngo"
		if got := inbox.ItemTextAt(item, inbox.OnRead, nil, 400, "", 1000+age); got != want {
			t.Errorf("after %d seconds: %q", age, got)
		}
	}
}

// Rules: SES-12.4
func TestLateScheduledMessageShowsWhenItWasSentAndDue(t *testing.T) {
	const hour, now = 3600, 1_000_000
	for _, c := range []struct {
		name               string
		sent, due, created int64 // seconds before now
		shown              string
	}{
		{"on time", 5 * hour, 0, 0, ""},
		{"ten minutes late", 5 * hour, 600, 0, ""},
		{"later", 5 * hour, 601, 0, ", sent 5 hours ago, due 10 minutes ago"},
		{"an item since it was due", 73 * hour, 72 * hour, 72 * hour, ", sent 3 days ago, due 3 days ago"},
		{"sent with a clock that was ahead", -9 * hour, -10 * hour, 3 * hour, ", sent 3 hours ago"},
		{"due before it was sent", 0, 3 * hour, 0, ", sent 3 hours ago, due 3 hours ago"},
		{"without the time of sending", now, 3 * hour, 0, ""},
		{"without a due time", 3 * hour, now, 0, ""},
	} {
		message := inbox.Message{From: "b", Text: "go", SentAt: now - c.sent, DueAt: now - c.due}
		item := inbox.Item{ID: 1, Queue: "mail:b", Payload: message.JSON(), CreatedAt: now - c.created}
		if got := inbox.ItemTextAt(item, inbox.OnRead, nil, 400, "", now); got != "[mail:b#1] from b to itself"+c.shown+"\ngo" {
			t.Errorf("%s: %q", c.name, got)
		}
	}
}
