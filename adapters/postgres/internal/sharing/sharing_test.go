package sharing_test

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/internal/sharing"
)

const ms = time.Millisecond

func after(history sharing.History, calls int, total, commit time.Duration) sharing.History {
	for range calls {
		history = history.After(sharing.Call{Total: total, Commit: commit})
	}
	return history
}

// Rules: PG-6.22
func TestShares(t *testing.T) {
	quick := after(0, 200, 4*ms, ms)
	for _, c := range []struct {
		name    string
		history sharing.History
		want    bool
	}{
		{"a new writer", 0, true},
		{"a few quick commits", after(0, 16, ms, ms), true},
		{"many quick commits", quick, false},
		{"one stall", after(quick, 1, time.Hour, time.Hour), false},
		{"a disk that has become slow", after(quick, 16, 3*ms, 2*ms), true},
		{"a long queue on a fast disk", after(quick, 16, 5*ms, ms), true},
		{"quick calls that others have committed", after(0, 200, ms, 0), true},
		{"a clock that is set back", after(0, 200, -time.Hour, -time.Hour), true},
	} {
		if got := c.history.Shares(); got != c.want {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}

// Rules: PG-6.22
func TestRecentCallsDecideAfterAnyHistory(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	var history sharing.History
	for range 1000 {
		history = after(history, random.IntN(100), time.Duration(random.IntN(30))*ms, time.Duration(random.IntN(3))*ms)
		if after(history, 17, ms, ms).Shares() || !after(history, 16, 6*ms, 5*ms).Shares() {
			t.Fatalf("the history %d does not follow later calls", history)
		}
	}
}

// Rules: PG-6.22
func TestTimesCommits(t *testing.T) {
	quick := after(0, 32, ms, ms)
	doubtful := quick.After(sharing.Call{RoundTrip: 2 * ms, Total: ms})
	for _, c := range []struct {
		name    string
		history sharing.History
		want    bool
	}{
		{"a new writer", 0, true},
		{"a writer that has just stopped sharing", after(0, 17, ms, ms), true},
		{"many quick commits", quick, false},
		{"then a quick round trip", quick.After(sharing.Call{RoundTrip: ms, Total: ms}), false},
		{"then a slow round trip", doubtful, true},
		{"and a call that commits nothing", doubtful.After(sharing.Call{RoundTrip: ms, Total: ms}), true},
		{"and a quick commit far away", doubtful.After(sharing.Call{RoundTrip: 50 * ms, Total: ms, Commit: ms}), true},
		{"and a quick commit nearby", doubtful.After(sharing.Call{RoundTrip: ms, Total: ms, Commit: ms}), false},
	} {
		if got := c.history.TimesCommits(); got != c.want {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}
