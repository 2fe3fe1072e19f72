//go:build linux && (amd64 || arm64)

package interop_test

import (
	"slices"
	"strings"
	"testing"
)

// maxSyncs is how many syncs a publish may take until its answer: of the log and, once for
// each process, of its folder.
const maxSyncs = 2

// TestTheLogIsSyncedBeforeTheID looks at the system calls of a publish: the
// log is written, then synced, and only then the id is printed.
// Rules: PUB-2.1, PUB-2.2
func TestTheLogIsSyncedBeforeTheID(t *testing.T) {
	needTracer(t)
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		s.ok(b, "publish", "q", "1")
		if printed := s.traced(b, "publish", "q", "2"); printed != "2\n" {
			t.Errorf("output %q", printed)
		}
		defer s.connect().close()
		s.ok(b, "publish", "q", "3")
		if printed := s.traced(b, "publish", "q", "4"); printed != "4\n" {
			t.Errorf("output %q", printed)
		}
	})
}

// A log that is emptied while others use it is synced at once. Otherwise a power cut could
// bring its old pages back after the header of the new log, which is not synced by itself.
// Rules: PUB-2.2
func TestAnEmptiedLogIsSynced(t *testing.T) {
	needTracer(t)
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		s.ok(b, "publish", "q", "1")
		defer s.connect().close()
		s.ok(b, "publish", "q", "2")
		calls, _ := s.trace(b, "vacuum")
		emptied := slices.Index(calls, "ftruncate of the log")
		if emptied < 0 || !strings.HasSuffix(strings.Join(calls[:min(emptied+2, len(calls))], " "), "sync of the log") {
			t.Errorf("no sync follows the end of the old log:\n%s", strings.Join(calls, "\n"))
		}
		s.traced(b, "publish", "q", "3")
	})
}

// With fsync, a file system would also commit its journal each time, for the log's modification time.
// Rules: STO-1.5
func TestCommitsSyncOnlyTheData(t *testing.T) {
	needTracer(t)
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		calls, _ := s.trace(b, "publish", "q", "1") // it commits the tables first
		syncs := slices.DeleteFunc(calls, func(what string) bool { return !strings.HasSuffix(what, "sync of the log") })
		if len(syncs) < 2 || slices.Contains(syncs, "fsync of the log") {
			t.Errorf("the syncs are %q", syncs)
		}
	})
}

// An accept, too, answers after the log was synced.
// Rules: OUT-1.8
func TestAcceptIsSyncedBeforeItsAnswer(t *testing.T) {
	needTracer(t)
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		s.ok(b, "outbox", "accept", "w", "s", "first")
		if printed := s.traced(b, "outbox", "accept", "w", "s", "second", "--id", "m"); !strings.HasPrefix(printed, "ob_") {
			t.Errorf("output %q", printed)
		}
	})
}

// traced runs a command that stores something, checks the order of its system calls,
// and returns what it printed.
func (s *site) traced(b binary, args ...string) string {
	s.t.Helper()
	calls, printed := s.trace(b, args...)
	checkOrder(s.t, calls)
	return printed
}

// trace runs a command, and returns what it did to files and what it printed.
func (s *site) trace(b binary, args ...string) (calls []string, output string) {
	s.t.Helper()
	look := tracer{root: s.dir, leave: func(c call) { calls = append(calls, c.what(s.db)) }}
	cmd := s.command(b, args...)
	var printed strings.Builder
	cmd.Stdout = &printed
	if code, err := look.run(cmd); err != nil || code != 0 {
		s.t.Fatalf("traced: exit %d, %v, output %q", code, err, printed.String())
	}
	return calls, printed.String()
}

func checkOrder(t *testing.T, calls []string) {
	t.Helper()
	written, synced, printed, syncs := -1, -1, -1, 0
	for i, what := range calls {
		if printed >= 0 {
			break // what follows nobody waits for
		}
		if strings.Contains(what, "sync of ") {
			syncs++
		}
		switch {
		case what == "write of the output":
			printed = i
		case strings.HasSuffix(what, "sync of the log"):
			synced = i
		case what == "pwrite64 of the log":
			written = i
		}
	}
	trace := strings.Join(calls, "\n")
	if written < 0 || synced < written || printed < synced {
		t.Errorf("the log was last written in line %d, synced in line %d, and the id printed in line %d of\n%s", written, synced, printed, trace)
	}
	if syncs > maxSyncs {
		t.Errorf("%d syncs, more than %d:\n%s", syncs, maxSyncs, trace)
	}
}
