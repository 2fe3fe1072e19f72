//go:build unix

package interop_test

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/short"
)

// logSize is the size of the log in bytes, 0 if there is none.
func (s *site) logSize() int64 {
	if info, err := os.Stat(s.db + "-wal"); err == nil {
		return info.Size()
	}
	return 0
}

// publishMiB publishes so many items of a MiB each.
func (s *site) publishMiB(b binary, queue string, items int) {
	s.t.Helper()
	line := `"` + strings.Repeat("x", 1<<20) + "\"\n"
	lines := make([]io.Reader, items)
	for i := range lines {
		lines[i] = strings.NewReader(line)
	}
	cmd := s.command(b, "publish", queue, "--lines")
	cmd.Stdin = io.MultiReader(lines...)
	s.expect(cmd)
}

// hook pulls as a hook with 400 ms, and returns the ids.
func (s *site) hook(b binary) []int64 {
	s.t.Helper()
	return ids(s.t, s.with("GAFF_TIMEOUT_MS=400").ok(b, "pull", "--due", "--as", "w"))
}

// A hook leaves a long log as it is, however it came about. Whoever has time
// folds it after its answer.
// Rules: STO-11.1, STO-11.2
func TestAHookLeavesALongLog(t *testing.T) {
	short.Skip(t)
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		s.ok(b, "subscribe", "s", "--as", "w", "--queue", "q")
		end := s.readOn(b)
		s.publishMiB(b, "junk", scale(30, 300))
		s.ok(b, "publish", "q", "1")
		end()
		long := s.logSize()
		if long < 25<<20 {
			t.Fatalf("the log has %d bytes beside a reader", long)
		}
		before, err := os.Stat(s.db)
		if err != nil {
			t.Fatal(err)
		}
		if got := s.hook(b); len(got) != 1 {
			t.Errorf("the hook got %v", got)
		}
		after, err := os.Stat(s.db)
		if err != nil {
			t.Fatal(err)
		}
		if s.logSize() < long || !after.ModTime().Equal(before.ModTime()) {
			t.Errorf("the hook folded the log: %d bytes before, %d after", long, s.logSize())
		}
		s.ok(b, "status")
		if size := s.logSize(); size > 0 {
			t.Errorf("the log has %d bytes after somebody with time left", size)
		}
		if got := s.hook(b); len(got) != 0 {
			t.Errorf("the next hook got %v again", got)
		}
	})
}

// The notifier is often the last process to use the database, and no host waits for it.
// Rules: STO-11.2
func TestTheNotifierCheckpointsALongLogWhenItEnds(t *testing.T) {
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		s.ok(b, "subscribe", "s", "--as", "w", "--queue", "q")
		end := s.readOn(b)
		s.publishMiB(b, "junk", 2)
		end()
		if size := s.logSize(); size < 2<<20 {
			t.Fatalf("the log has %d bytes beside a reader", size)
		}
		s.ok(b, "notifier") // it ends at once, because no command is configured
		if size := s.logSize(); size > 0 {
			t.Errorf("the log has %d bytes after the notifier has ended", size)
		}
	})
}

// Beside a process that stays, the log doesn't grow without end.
// Rules: STO-11.3
func TestTheLogStaysShortBesideOthers(t *testing.T) {
	short.Skip(t)
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		s.ok(b, "publish", "junk", "0")
		defer s.connect().close()
		for range 12 {
			s.publishMiB(b, "junk", 1)
		}
		if size := s.logSize(); size > 8<<20 {
			t.Errorf("the log has %d bytes", size)
		}
	})
}

// While nobody uses the database, its file alone is whole. A copy of it can be
// taken away and put back by hand.
// Rules: STO-11.2
func TestIdleDatabaseCanBeCopiedByHand(t *testing.T) {
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		s.private()
		s.ok(b, "publish", "q", `"old"`)
		copied, err := os.ReadFile(s.db)
		if err != nil {
			t.Fatal(err)
		}
		away := s.at(s.dir + "/away.db")
		for range 3 {
			s.ok(b, "publish", "q", asJSON(strings.Repeat("new", 5000)))
		}
		for _, place := range []*site{away, s} {
			if err := os.WriteFile(place.db, copied, 0o600); err != nil {
				t.Fatal(err)
			}
			if out := place.ok(b, "list", "q", "--jq", ".payload"); out != "old\n" {
				t.Errorf("%s holds %q", place.db, out)
			}
			if out := place.ok(b, "check"); out != "ok\n" {
				t.Errorf("%s: %q", place.db, out)
			}
		}
	})
}

// The next hook that has nothing to deliver folds a short log.
// Rules: STO-11.1
func TestAnIdleHookFoldsAShortLog(t *testing.T) {
	short.Skip(t)
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		s.private()
		s.ok(b, "subscribe", "s", "--as", "w", "--queue", "q")
		s.ok(b, "publish", "q", "1")
		if got := s.hook(b); len(got) != 1 || s.logSize() == 0 {
			t.Errorf("the hook got %v and left a log of %d bytes", got, s.logSize())
		}
		if got := s.hook(b); len(got) != 0 || s.logSize() != 0 {
			t.Errorf("the next one got %v and left a log of %d bytes", got, s.logSize())
		}
	})
}

// vacuuming starts a vacuum and waits until it writes what it holds the lock for.
func (s *site) vacuuming(b binary) (vacuum *exec.Cmd, said *bytes.Buffer) {
	s.t.Helper()
	vacuum, said = s.command(b, "vacuum"), new(bytes.Buffer)
	vacuum.Stderr = said
	if err := vacuum.Start(); err != nil {
		s.t.Fatal(err)
	}
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for s.logSize() < 1<<20 {
		<-tick.C
	}
	return vacuum, said
}

// A vacuum that is interrupted leaves no long log behind.
// Rules: STO-11.4
func TestAnInterruptedVacuumFoldsItsLog(t *testing.T) {
	short.Skip(t)
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		s.ok(b, "subscribe", "s", "--as", "w", "--queue", "q")
		s.publishMiB(b, "junk", scale(40, 500))
		s.ok(b, "publish", "q", "1")
		vacuum, said := s.vacuuming(b)
		if err := vacuum.Process.Signal(os.Interrupt); err != nil {
			t.Fatal(err)
		}
		_ = vacuum.Wait()
		if code := vacuum.ProcessState.ExitCode(); code != 0 && code != 128+int(syscall.SIGINT) {
			t.Errorf("exit %d: %s", code, said.String())
		}
		if size := s.logSize(); size > 0 {
			t.Errorf("the log has %d bytes", size)
		}
		if got := s.hook(b); len(got) != 1 {
			t.Errorf("the hook got %v", got)
		}
	})
}

// Publishers wait for maintenance that takes longer than they wait for other
// locks, and say so. Hooks deliver later.
// Rules: STO-12.1
func TestPublishersWaitForMaintenance(t *testing.T) {
	short.Skip(t)
	onEach(t, func(t *testing.T, b binary) {
		t.Parallel()
		s := newSite(t)
		s.ok(b, "subscribe", "s", "--as", "w", "--queue", "q")
		s.publishMiB(b, "junk", 40)
		s.ok(b, "publish", "q", "1")
		vacuum, said := s.vacuuming(b)
		if err := vacuum.Process.Signal(syscall.SIGSTOP); err != nil {
			t.Fatal(err)
		}
		published := make(chan result)
		go func() { published <- s.run(b, "publish", "q", "2") }()
		s.refused(s.finish(s.with("GAFF_TIMEOUT_MS=400").command(b, "pull", "s", "--as", "w")), 1, "in time")
		select {
		case r := <-published:
			t.Errorf("publish ended during the vacuum: %+v", r)
			published = nil
		case <-time.After(6 * time.Second): // more than the five for a stranger's lock
		}
		if err := vacuum.Process.Signal(syscall.SIGCONT); err != nil {
			t.Fatal(err)
		}
		if err := vacuum.Wait(); err != nil {
			t.Errorf("vacuum: %v, %s", err, said)
		}
		if published == nil {
			return
		}
		if r := <-published; r.code != 0 || !strings.Contains(r.stderr, "waiting until a vacuum") || strings.Count(r.stderr, "\n") != 1 {
			t.Errorf("publish: %+v", r)
		}
		if got := s.hook(b); len(got) != 2 {
			t.Errorf("the hook got %v", got)
		}
	})
}

// A vacuum must empty the log, from which a check still reads.
// Rules: STO-12.2
func TestAVacuumWaitsForACheck(t *testing.T) {
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		s.ok(b, "publish", "q", "1")
		if err := os.Chmod(filepath.Dir(s.db), 0o755); err != nil { // of which the check warns
			t.Fatal(err)
		}
		check, vacuum := s.command(b, "check"), s.command(b, "vacuum")
		unread, full := filledPipe(t, true)
		check.Stderr = full
		said, err := vacuum.StderrPipe()
		if err := errors.Join(err, check.Start(), full.Close()); err != nil {
			t.Fatal(err)
		}
		s.awaitReader()
		if err := vacuum.Start(); err != nil {
			t.Fatal(err)
		}
		line, _ := bufio.NewReader(said).ReadString('\n')
		if !strings.Contains(line, "waiting until a check or backup of the database has ended") {
			t.Errorf("the vacuum said %q", line)
		}
		go func() { _, _ = io.Copy(io.Discard, unread) }()
		if err := errors.Join(check.Wait(), vacuum.Wait()); err != nil {
			t.Error(err)
		}
	})
}

// awaitReader waits until a process has said that it reads the whole database.
func (s *site) awaitReader() {
	s.t.Helper()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for lock := (syscall.Flock_t{Type: syscall.F_UNLCK}); lock.Type == syscall.F_UNLCK; <-tick.C {
		log, err := os.Open(s.db + "-wal")
		if err != nil {
			continue
		}
		lock = syscall.Flock_t{Type: syscall.F_WRLCK, Whence: io.SeekStart, Start: 1<<40 + 1, Len: 1}
		if err := errors.Join(syscall.FcntlFlock(log.Fd(), syscall.F_GETLK, &lock), log.Close()); err != nil {
			s.t.Fatal(err)
		}
	}
}
