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
