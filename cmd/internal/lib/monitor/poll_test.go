package monitor

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

// polled is a Poll whose clock runs only while Next waits.
type polled struct {
	*testing.T
	*Poll
	path string
}

func polling(t *testing.T, test func(p polled)) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "t.db")
	synctest.Test(t, func(t *testing.T) { test(polled{t, NewPoll(path), path}) })
}

func (p polled) must(err error) {
	p.Helper()
	if err != nil {
		p.Fatal(err)
	}
}

// next is how long Next waits.
func (p polled) next(soon bool) time.Duration {
	p.Helper()
	begin := time.Now()
	p.must(p.Next(p.Context(), soon))
	return time.Since(begin)
}

func (p polled) write(path string) {
	p.Helper()
	file, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	p.must(err)
	_, err = file.WriteString("x")
	p.must(errors.Join(err, file.Close()))
}

// After each change there are two looks soon, and then one only every 2 seconds.
// Rules: WAKE-2.3
func TestChangeIsFollowedByTwoQuickChecks(t *testing.T) {
	polling(t, func(p polled) {
		if took := p.next(false); took != maxInterval {
			t.Errorf("without a database, the first look comes after %v", took)
		}
		far := filepath.Join(t.TempDir(), "far.db")
		for _, c := range []struct {
			name string
			make func()
		}{
			{"a new database", func() { p.write(p.path) }},
			{"a write", func() { p.write(p.path) }},
			{"a new log", func() { p.write(p.path + "-wal") }},
			{"a write to the log", func() { p.write(p.path + "-wal") }},
			{"the end of the log", func() { p.must(os.Remove(p.path + "-wal")) }},
			{"another file of the same size and time", func() {
				info, err := os.Stat(p.path)
				p.must(err)
				for range info.Size() {
					p.write(far)
				}
				p.must(os.Chtimes(far, info.ModTime(), info.ModTime()))
				p.must(os.Rename(far, p.path))
			}},
			{"the end of the database", func() { p.must(os.Remove(p.path)) }},
			{"a link", func() { p.write(far); p.must(os.Symlink(far, p.path)) }},
			{"a log behind the link", func() { p.write(far + "-wal") }},
		} {
			c.make()
			if first, second := p.next(false), p.next(false); first != statInterval || second > maxTicksBetweenProbes*statInterval {
				t.Errorf("%s: the looks come after %v and %v", c.name, first, second)
			}
			if took := p.next(false); took != maxInterval {
				t.Errorf("%s: without another change, a look comes after %v", c.name, took)
			}
		}
	})
}

// While something is written all the time, the looks come less often.
// Rules: WAKE-2.3
func TestBusyDatabaseIsCheckedLessOften(t *testing.T) {
	polling(t, func(p polled) {
		for i, want := range []time.Duration{statInterval, 2 * statInterval, maxTicksBetweenProbes * statInterval, maxTicksBetweenProbes * statInterval} {
			p.write(p.path)
			if took := p.next(false); took != want {
				t.Errorf("look %d comes after %v, want %v", i, took, want)
			}
		}
	})
}

// A look that had no time for everything is followed by another one, and the end of the
// context ends a wait, with its cause.
// Rules: WAKE-2.3
func TestUnfinishedCheckIsFollowedByAnother(t *testing.T) {
	polling(t, func(p polled) {
		if took := p.next(true); took != statInterval {
			t.Errorf("the look comes after %v", took)
		}
		over := errors.New("over")
		ctx, cancel := context.WithCancelCause(p.Context())
		cancel(over)
		if err := p.Next(ctx, false); !errors.Is(err, over) {
			t.Errorf("it ends with %v", err)
		}
	})
}
