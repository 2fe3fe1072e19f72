//go:build linux || darwin || freebsd || netbsd || openbsd || dragonfly

package sqlstore

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish/internal/test/short"
)

// inLockQueue makes a log, and stores that could wait in its lock queue.
func inLockQueue(t *testing.T, stores int) []*Store {
	path := filepath.Join(t.TempDir(), "t.db")
	if err := os.WriteFile(path+"-wal", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	all := make([]*Store, stores)
	for i := range all {
		all[i] = &Store{path: path}
	}
	return all
}

// until waits for what happens in another goroutine.
func until(t *testing.T, what string, happened func() bool) {
	t.Helper()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for end := time.Now().Add(time.Minute); !happened(); <-tick.C {
		if time.Now().After(end) {
			t.Fatalf("in a minute it did not happen that %s", what)
		}
	}
}

// One after the other is the first in the line.
// Rules: STO-8.3
func TestLockQueueHasOneHeadAtATime(t *testing.T) {
	short.Skip(t)
	stores := inLockQueue(t, 5)
	leave, first := stores[0].joinLockQueue(t.Context())
	if !first {
		t.Fatal("an empty line made somebody wait")
	}
	turns := make(chan func(), len(stores))
	for _, s := range stores[1:] {
		go func() {
			leave, first := s.joinLockQueue(t.Context())
			if !first {
				leave = nil
			}
			turns <- leave
		}()
	}
	for range stores[1:] {
		select {
		case <-turns:
			t.Fatal("two are first")
		case <-time.After(10 * time.Millisecond):
		}
		leave()
		if leave = <-turns; leave == nil {
			t.Fatal("somebody gave up")
		}
	}
	leave()
}

// A process that gives up its place delays neither the others nor its own later waits.
// Rules: STO-8.3
func TestLeavingTheLockQueueDelaysNobody(t *testing.T) {
	short.Skip(t)
	stores := inLockQueue(t, 3)
	leave, _ := stores[0].joinLockQueue(t.Context())
	if _, first := stores[1].joinLockQueue(t.Context()); first { // after lockQueueTime
		t.Fatal("two are first")
	}
	if !stores[1].inLockQueue.Load() {
		t.Fatal("the kernel gave up the place by itself")
	}
	if _, first := stores[1].joinLockQueue(t.Context()); first {
		t.Fatal("two are first")
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, first := stores[2].joinLockQueue(ended); first {
		t.Fatal("two are first")
	}
	leave()
	for i, s := range stores {
		until(t, "a place that was given up was left", func() bool { return !s.inLockQueue.Load() })
		leave, first := s.joinLockQueue(t.Context())
		if !first {
			t.Fatalf("store %d was not first in an empty line", i)
		}
		leave()
	}
}

// A deadline leaves time for what comes after the line.
// Rules: STO-8.3
func TestLockQueueLeavesTimeBeforeTheDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for left, want := range map[time.Duration]time.Duration{
			300 * time.Millisecond:  150 * time.Millisecond,
			1500 * time.Millisecond: 750 * time.Millisecond,
			time.Minute:             lockQueueTime,
		} {
			ctx, cancel := context.WithTimeout(t.Context(), left)
			if got := lockQueuePatience(ctx); got != want {
				t.Errorf("with %v left, it waits for %v, want %v", left, got, want)
			}
			cancel()
		}
	})
}

// Rules: STO-8.3
func TestNobodyIsFirstInTheLockQueueOfAMissingLog(t *testing.T) {
	if _, first := (&Store{path: filepath.Join(t.TempDir(), "none")}).joinLockQueue(t.Context()); first {
		t.Error("somebody is first in the line of a log that is missing")
	}
}
