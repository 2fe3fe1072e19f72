package session

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
)

// Rules: LOG-3.2
func TestAHistoryThatCannotBeWrittenStopsNoMail(t *testing.T) {
	n := newNight(t)
	n.must(n.inbox.OpenMailbox(t.Context(), "fixer"))
	n.publish("mail:fixer", "a letter")
	waiter := n.waiter(t.TempDir())
	n.must(os.Mkdir(filepath.Join(waiter.registry.Records.Folder(), "events"), 0o700))

	step, err := waiter.ProbeInbox(t.Context(), n.inbox, true)
	n.must(err)
	n.must(waiter.Close())
	if events := slices.Collect(waiter.registry.Records.Events(records.EventQuery{})); step != app.Done || len(n.texts) != 1 || len(events) > 0 {
		t.Errorf("the step is %v, the output %q, and the history %v", step, n.texts, events)
	}
}
