package service

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// The most urgent messages come first, then the number of the others, then what else needs somebody.
// That the same mail is late is not said again.
// Rules: SEE-1.6
func TestMostUrgentMessagesComeFirst(t *testing.T) {
	now := time.Date(2026, 12, 17, 10, 43, 0, 0, time.UTC)
	late := []app.Lag{{Subscriber: "ann", Unread: 7, Age: 7200}}
	g := StatusOf(app.Overview{Subscriptions: []app.SubscriptionStatus{
		{Subscription: "builds", Queue: "ci", Subscribers: late}, {Subscription: "mail:ann", Queue: "mail:ann", Subscribers: late},
	}}, nil, now.Unix(), nil)
	var letters []app.Letter
	for id := range int64(7) {
		letters = append(letters, app.Letter{ID: id + 1, To: "ann", At: now.Unix() - 60, Message: inbox.Message{From: "fixer", Text: fmt.Sprint("a\n\x1bb ", id+1)}})
	}
	slices.Reverse(letters)
	letters[0].Blocks, letters[0].At = true, now.Unix()-180
	g.prependMessages(letters[:5], 7, now)
	var got []string
	for _, n := range g.NeedsUser {
		got = append(got, n.Text+" > "+strings.Join(n.Command, " "))
	}
	want := []string{
		"fixer has waited 3 minutes for ann: a b 7 > reply 7 …", "fixer wrote to ann (10:42): a b 6 > reply 6 …", "fixer wrote to ann (10:42): a b 5 > reply 5 …",
		"fixer wrote to ann (10:42): a b 4 > reply 4 …", "fixer wrote to ann (10:42): a b 3 > reply 3 …", "2 more messages to ann > web --open",
		"ann has not read 7 items of builds; the oldest waits for 2 hours > pull builds --as ann --peek",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
	if line := humanize.OneLine(strings.Repeat("é", 100), 99); !utf8.ValidString(line) || len(line) != 98+len("…") {
		t.Errorf("%q", line)
	}
}
