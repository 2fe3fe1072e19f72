package service

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain/inbox"
)

// waitingTexts returns the entries under WAITING MAIL for one subscription, and demands that nothing needs the user.
func waitingTexts(t *testing.T, readers []app.Lag, sessions map[string]session.Agent) (texts []string) {
	t.Helper()
	failures := app.SubscriptionStatus{Subscription: "failures", Queue: "tests", Rules: inbox.DefaultRules("tests"), Subscribers: readers}
	status := StatusOf(app.Overview{Subscriptions: []app.SubscriptionStatus{failures}}, nil, 0, sessions)
	if len(status.NeedsUser) > 0 {
		t.Errorf("%q needs the user", status.NeedsUser[0].Text)
	}
	for _, finding := range status.WaitingMail {
		if finding.Key != "" {
			t.Errorf("%q causes a notification", finding.Text)
		}
		texts = append(texts, finding.Text)
	}
	return texts
}

// Rules: SEE-1.17
func TestLongClosedSessionsShareOneEntry(t *testing.T) {
	readers := []app.Lag{{Subscriber: "empty.claude", NextAt: inbox.Suspended}}
	for n := range 40 {
		readers = append(readers, app.Lag{Subscriber: fmt.Sprint("old", n), NextAt: inbox.Suspended, Unread: 9, Age: 30 * 86400})
	}
	readers = append(readers, app.Lag{Subscriber: "app.claude", NextAt: inbox.Suspended, Unread: 1, Age: 9 * 3600})

	want := []string{
		"failures keeps 1 unread item for app.claude, whose session is closed; the oldest has waited for 9 hours",
		"older items wait for closed sessions: old0, old1, old2 and 37 more",
	}
	if diff := cmp.Diff(want, waitingTexts(t, readers, nil)); diff != "" {
		t.Error(diff)
	}
}

// Rules: SEE-1.17
func TestEventsOfAKilledSessionNeedNobodyBeforeASweep(t *testing.T) {
	readers := []app.Lag{{Subscriber: "app.claude", Unread: 1, Age: 9 * 3600}}
	sessions := map[string]session.Agent{"app.claude": {Sessions: []session.Session{{State: session.Closed}}}}
	if texts := waitingTexts(t, readers, sessions); len(texts) != 1 {
		t.Errorf("got %q, want one entry", texts)
	}
}
