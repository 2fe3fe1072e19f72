package outbox

import (
	"maps"
	"testing"
	"time"
)

// Rules: OUT-22.12
func TestAnExitHidesOnlyItsOwnHeartbeat(t *testing.T) {
	const a, b HeartbeatSlot = 0, 1
	type writes = []map[string]int64
	at := time.UnixMilli
	for name, row := range map[string]struct {
		writes       writes
		seen, exited time.Time
	}{
		"no worker has run":    {writes: writes{{"sweep.completed": 9}}},
		"one runs":             {writes: writes{a.Beat(at(1))}, seen: at(1)},
		"an earlier release's": {writes: writes{{HeartbeatFigure: 1}}, seen: at(1)},
		"it has exited":        {writes: writes{a.Beat(at(1)), a.Exit(at(2))}, exited: at(2)},
		"it has restarted":     {writes: writes{a.Beat(at(1)), a.Exit(at(2)), b.Beat(at(3))}, seen: at(3), exited: at(2)},
		"one of two exits":     {writes: writes{b.Beat(at(1)), a.Beat(at(2)), a.Exit(at(3))}, seen: at(1), exited: at(3)},
		"both exit":            {writes: writes{b.Beat(at(1)), a.Beat(at(2)), a.Exit(at(3)), b.Exit(at(4))}, exited: at(4)},
	} {
		figures := map[string]int64{}
		for _, marks := range row.writes {
			maps.Copy(figures, marks)
		}
		if seen, exited := ReadHeartbeats(figures); !seen.Equal(row.seen) || !exited.Equal(row.exited) {
			t.Errorf("%s: seen at %v and exited at %v, want %v and %v", name, seen, exited, row.seen, row.exited)
		}
	}
}
