package group

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

// percentYielded leads 100 transactions on one processor, beside a goroutine that keeps calling work.
// It returns in how many of them that goroutine ran.
func percentYielded(t *testing.T, work func()) (yielded int) {
	t.Helper()
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	var ran, done atomic.Bool
	var other sync.WaitGroup
	defer other.Wait()
	defer done.Store(true)
	other.Go(func() {
		for !done.Load() {
			ran.Store(true)
			work()
		}
	})

	g := Group[int]{Yield: true, Commit: func(_ context.Context, take func() []int) (bool, error) {
		ran.Store(false)
		take()
		if ran.Load() {
			yielded++
		}
		return false, nil
	}}
	for request := range 100 {
		g.lastWasShared = true
		if err := g.Do(t.Context(), request, 1, 1); err != nil {
			t.Fatal(err)
		}
	}
	return yielded
}

func TestLeaderStopsYieldingInABusyProgram(t *testing.T) {
	if got := percentYielded(t, func() {}); got > 50 {
		t.Errorf("%d%% of the transactions waited for a goroutine that never pauses, want hardly any", got)
	}
}

func TestLeaderKeepsYieldingWhileThatIsQuick(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		if got := percentYielded(t, runtime.Gosched); got < 50 {
			t.Errorf("%d%% of the transactions let other goroutines run, want nearly all", got)
		}
	})
}
