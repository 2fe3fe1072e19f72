package jobs

import (
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: LIB-2.12
func TestPullHistoryIsEmptyUntilSomebodyReads(t *testing.T) {
	check := table.Of(t, PullHistory{}, PullHistory.IsEmpty)
	check("it has no subscriber", true, nil)
	check("a subscriber has only moved its position", true, func(h *PullHistory) { h.Bindings = []inbox.Binding{{Position: 7}} })
	check("one of two subscribers has pulled", false, func(h *PullHistory) { h.Bindings = []inbox.Binding{{}, {LastPull: 1}} })
	check("a former subscriber has left an ack", false, func(h *PullHistory) { h.HasClaims = true })
	check("a worker waits for every item", false, func(h *PullHistory) { h.HasUnfilteredWorker = true })
}
