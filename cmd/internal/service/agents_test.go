package service

import (
	"slices"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session"
)

// Rules: SES-8.11
func TestLongClosedSessionIsListedOnlyWithUnreadMail(t *testing.T) {
	closed := []session.Session{{State: session.Closed}}
	status := StatusOf(app.Overview{Agents: []app.Agent{{Name: "gone"}, {Name: "owed", Unread: 1}, {Name: "recent"}, {Name: "role"}}}, nil, 0, map[string]session.Agent{
		"gone": {Gone: true, Sessions: closed}, "owed": {Gone: true, Sessions: closed}, "recent": {Sessions: closed},
		"new": {Sessions: []session.Session{{State: session.Waiting, Dialog: "permission prompt"}}},
	}, explainBlocker(session.BlockedSession{WakeBlocker: rules.WakeBlocker{Reason: rules.Dialog, Detail: "permission prompt"}, Record: session.Record{Name: "new"}}, time.Time{}))
	var names []string
	for _, a := range status.Agents {
		names = append(names, a.Name)
	}
	if !slices.Equal(names, []string{"new", "owed", "recent", "role"}) {
		t.Errorf("the agents are %q", names)
	}
	if len(status.NeedsUser) != 1 || status.NeedsUser[0].Text != "new waits at a dialog (permission prompt), and reads no mail" {
		t.Errorf("the needs are %+v", status.NeedsUser)
	}
}
