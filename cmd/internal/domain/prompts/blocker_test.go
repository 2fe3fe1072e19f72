package prompts

import (
	"testing"

	"github.com/tundish-go/tundish/domain/outbox"
)

// Rules: WEB-1.7
func TestOnlyAQueuedPromptNamesWhatHoldsItBack(t *testing.T) {
	afterFailure := func(session string) change {
		return func(c *scene) {
			c.earlier = []outbox.Entry{{ID: "earlier", WorkspaceID: "w", SessionID: session, Status: outbox.StatusError, AcceptedAt: now}}
		}
	}
	blocked := func(c *scene) { c.e.BlockedBy = "named" }

	for _, row := range []struct {
		name    string
		changes []change
		want    string
	}{
		{"it follows a failed prompt in strict order", []change{strict, afterFailure("s")}, "earlier"},
		{"the order is not strict", []change{afterFailure("s")}, ""},
		{"it is the first of its session", []change{strict, afterFailure("other")}, ""},
		{"it names its blocker itself", []change{blocked}, "named"},
		{"its workspace is paused", []change{strict, afterFailure("s"), held("by hand")}, ""},
		{"it has failed too", []change{strict, afterFailure("s"), status(outbox.StatusError)}, ""},
	} {
		survey, entry := stage(row.changes...)
		if got := survey.QueuedBehind(entry); got != row.want {
			t.Errorf("%s: got %q, want %q", row.name, got, row.want)
		}
	}
}
