//go:build unix

package interop_test

import (
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/short"
)

// holdWriteLock takes the write lock of the database as another SQLite program
// would, and returns how to give it back.
func (s *site) holdWriteLock() (release func()) {
	s.t.Helper()
	c := s.connect()
	c.lock(c.shm, syscall.F_WRLCK, writerByte, 1)
	return c.close
}

// A pull that cannot get the write lock in its time exits 1, and marks
// nothing.
// Rules: PULL-11.1, PULL-11.2, PULL-11.6
func TestPullGivesUpOnAHeldLockAtItsDeadline(t *testing.T) {
	short.Skip(t)
	onEach(t, func(t *testing.T, b binary) {
		s, want := undelivered(t, b)
		before := s.ok(b, "status")
		release := s.holdWriteLock()
		for _, attempt := range []struct {
			env  string
			args []string
		}{
			{"GAFF_TIMEOUT_MS=300", []string{"pull", "s", "--as", "w"}},
			{"GAFF_TIMEOUT_MS=300", []string{"pull", "--due", "--as", "w"}},
			{"GAFF_TIMEOUT_MS=", []string{"pull", "s", "--as", "w", "--timeout", "300ms"}},
			{"GAFF_TIMEOUT_MS=60000", []string{"pull", "s", "--as", "w", "--timeout", "300ms"}},
			{"GAFF_TIMEOUT_MS=300", []string{"pull", "s", "--as", "w", "--timeout", "1m"}},
		} {
			// One that waited as long as it may without a deadline would
			// speak of the lock instead.
			s.refused(s.finish(s.with(attempt.env).command(b, attempt.args...)), 1, "in time", "300")
		}
		if after := s.ok(b, "status"); after != before { // reading needs no lock
			t.Errorf("the status changed from\n%sto\n%s", before, after)
		}
		release()
		nothingMarked(t, s, b, before, want)
	})
}

// PULL-11: the variable's odd values.
// Rules: PULL-11.7, PULL-11.9
func TestOddValuesOfTheTimeoutVariableAreHandled(t *testing.T) {
	onEach(t, func(t *testing.T, b binary) {
		s, want := undelivered(t, b)
		before := s.ok(b, "status")
		s.refused(s.finish(s.with("GAFF_TIMEOUT_MS=0").command(b, "pull", "s", "--as", "w")), 1, "GAFF_TIMEOUT_MS=0")
		for _, flag := range []string{"0", "0ms", "-1s", "1.5s", "soon", ""} {
			s.fails(b, 2, []string{"--timeout"}, "pull", "s", "--as", "w", "--timeout", flag)
		}
		nothingMarked(t, s, b, before, want)
		for _, value := range []string{"+300", "1s", " 300", "-5", "3e2"} {
			s.ok(b, "publish", "q", `"more"`)
			r := s.finish(s.with("GAFF_TIMEOUT_MS="+value).command(b, "pull", "s", "--as", "w"))
			if r.stderr == "" {
				t.Errorf("GAFF_TIMEOUT_MS=%s: nothing on standard error", value)
			}
		}
		for _, value := range []string{"", "60000", "99999999999999999999999999"} {
			s.ok(b, "publish", "q", `"more"`)
			if out := s.expect(s.with("GAFF_TIMEOUT_MS="+value).command(b, "pull", "s", "--as", "w")); out == "" {
				t.Errorf("GAFF_TIMEOUT_MS=%s: nothing was delivered", value)
			}
		}
	})
}

// A publish waits while another program writes.
// Rules: STO-1.3
func TestPublishWaitsForTheWriteLock(t *testing.T) {
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		s.ok(b, "publish", "q", "1")
		release := s.holdWriteLock()
		var released atomic.Bool
		time.AfterFunc(time.Second, func() {
			released.Store(true)
			release()
		})
		if n := id(t, s.ok(b, "publish", "q", "2")); n != 2 || !released.Load() {
			t.Errorf("publish printed %d; the lock was released: %v", n, released.Load())
		}
	})
}
