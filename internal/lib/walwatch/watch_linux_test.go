package walwatch

import (
	"context"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish/internal/test/short"
)

// watched is a database with a call of Run.
type watched struct {
	path           string
	reports, polls atomic.Int64
	stop           func()
}

func watch(t *testing.T, path string) *watched {
	w := &watched{path: path}
	ctx, cancel := context.WithCancel(t.Context())
	var run sync.WaitGroup
	run.Go(func() { Run(ctx, path, func() { w.reports.Add(1) }, func() { w.polls.Add(1) }) })
	w.stop = func() { cancel(); run.Wait() }
	t.Cleanup(w.stop)
	return w
}

func newDatabase(t *testing.T) string {
	path := filepath.Join(t.TempDir(), "a.db")
	writeLog(t, path)
	return path
}

func writeLog(t *testing.T, database string) {
	if err := os.WriteFile(database+"-wal", []byte("x"), 0o600); err != nil {
		t.Fatal(err)
	}
}

func await(t *testing.T, what string, isDone func() bool) {
	t.Helper()
	for began := time.Now(); !isDone(); time.Sleep(5 * time.Millisecond) {
		if time.Since(began) > time.Minute {
			t.Fatalf("waited in vain for %s", what)
		}
	}
}

// awaitReports writes until more reports have come than earlier rings can explain.
func (w *watched) awaitReports(t *testing.T) {
	t.Helper()
	before := w.reports.Load()
	await(t, "reports", func() bool {
		writeLog(t, w.path)
		return w.reports.Load() > before+12
	})
}

func instances() (count int) {
	links, _ := filepath.Glob("/proc/self/fd/*")
	for _, link := range links {
		if target, _ := os.Readlink(link); target == "anon_inode:inotify" {
			count++
		}
	}
	return count
}

// Rules: LIB-2.11
func TestDatabasesShareOneInstanceAndGetOnlyTheirOwnWrites(t *testing.T) {
	first := watch(t, newDatabase(t))
	twin, other, untouched := watch(t, first.path), watch(t, newDatabase(t)), watch(t, newDatabase(t))
	for _, w := range []*watched{first, twin, other} {
		w.awaitReports(t)
	}
	if n := instances(); n != 1 {
		t.Errorf("four watches have %d instances", n)
	}
	if n := untouched.reports.Load(); n != 0 {
		t.Errorf("a database without writes got %d reports", n)
	}

	first.stop()
	twin.awaitReports(t)
	for _, w := range []*watched{twin, other, untouched} {
		w.stop()
	}
	await(t, "the instance to close", func() bool { return instances() == 0 })
	watch(t, first.path).awaitReports(t)
}

// Rules: LIB-2.11
func TestALogThatIsCreatedOrReplacedLaterIsWatched(t *testing.T) {
	w := watch(t, filepath.Join(t.TempDir(), "a.db"))
	await(t, "a poll", func() bool { return w.polls.Load() > 0 })
	w.awaitReports(t)
	if err := os.Rename(w.path+"-wal", w.path+"-old"); err != nil {
		t.Fatal(err)
	}
	w.awaitReports(t)
}

// A slow machine can only lower the counts, so they are compared with those of a database without a log.
// Rules: LIB-2.14
func TestOnlyAQuietDatabaseIsPolledOnceASecond(t *testing.T) {
	short.Skip(t)
	quiet, busy, unwatched := watch(t, newDatabase(t)), watch(t, newDatabase(t)), watch(t, filepath.Join(t.TempDir(), "a.db"))
	await(t, "all to become quiet", func() bool { return min(quiet.polls.Load(), busy.polls.Load()) >= 4 })

	began := time.Now()
	for _, w := range []*watched{quiet, busy, unwatched} {
		w.polls.Store(0)
	}
	await(t, "ten polls", func() bool {
		writeLog(t, busy.path)
		return min(busy.polls.Load(), unwatched.polls.Load()) >= 10
	})
	polls, seconds := quiet.polls.Load(), time.Now().Unix()-began.Unix()
	if polls < 1 || polls > seconds+1 || polls >= 10 {
		t.Errorf("the quiet database was polled %d times in %d seconds, and the others ten times", polls, seconds)
	}
}

// Rules: LIB-2.14
func TestOnASimulatedClockItOnlyPolls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := watch(t, newDatabase(t))
		time.Sleep(time.Second)
		writeLog(t, w.path)
		time.Sleep(time.Second)
		synctest.Wait()
		if polls, reports := w.polls.Load(), w.reports.Load(); polls != 10 || reports != 0 {
			t.Errorf("two seconds had %d polls and %d reports, want 10 and 0", polls, reports)
		}
	})
}

// Rules: LIB-2.14
func TestPollsFallOnWholeSeconds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(730 * time.Millisecond)
		if busy, quiet := untilMultipleOf(pollInterval), untilMultipleOf(quietPollInterval); busy != 70*time.Millisecond || quiet != 270*time.Millisecond {
			t.Errorf("at 0.73 s, the next polls are in %v and %v", busy, quiet)
		}
	})
}
