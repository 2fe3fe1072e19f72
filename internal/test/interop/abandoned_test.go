//go:build linux

package interop_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/short"
)

// parts lists the unfinished files below a folder. With content, only those that hold
// mail, without what SQLite keeps beside them.
func parts(t *testing.T, folder string, content bool) (found []string) {
	t.Helper()
	_ = filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !strings.Contains(filepath.Base(path), ".part") {
			return nil // it has gone meanwhile
		}
		if info, err := os.Stat(path); !content || err == nil && entry.Type().IsRegular() && info.Size() > 0 && filepath.Ext(path) == ".part" {
			found = append(found, path)
		}
		return nil
	})
	return found
}

// cut sends a signal to a command that is writing a file. One that has ended before the
// signal came, which a busy machine allows, runs again.
func (s *site) cut(b binary, by syscall.Signal, args ...string) (code int) {
	s.t.Helper()
	for range 20 {
		if code := s.cutOnce(b, by, args...); code != 0 {
			return code
		}
	}
	s.t.Fatalf("%q always ends before the signal", args)
	return 0
}

func (s *site) cutOnce(b binary, by syscall.Signal, args ...string) (code int) {
	before := parts(s.t, s.dir, true)
	begun := func() bool {
		return slices.ContainsFunc(parts(s.t, s.dir, true), func(name string) bool { return !slices.Contains(before, name) })
	}
	cmd := s.command(b, args...)
	must(s.t, cmd.Start())
	ended := make(chan struct{})
	go func() {
		_ = cmd.Wait()
		close(ended)
	}()
	look := time.NewTicker(time.Millisecond)
	defer look.Stop()
	for !begun() {
		select {
		case <-look.C:
		case <-ended:
			return cmd.ProcessState.ExitCode()
		}
	}
	_ = cmd.Process.Signal(by) // it may have ended
	<-ended
	return cmd.ProcessState.ExitCode()
}

// An interrupted copy leaves nothing. What kill -9 leaves is named, and removed by
// whatever looks after the database next.
// Rules: CARE-9.2
func TestInterruptedCopiesAreCleanedUp(t *testing.T) {
	short.Skip(t)
	secret := `"` + strings.Repeat("secret ", 2_000_000) + `"`
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		s.private()
		for range 3 {
			cmd := s.command(b, "publish", "q")
			cmd.Stdin = strings.NewReader(secret)
			s.expect(cmd)
		}
		s.ok(b, "backup", "whole.db")
		away := filepath.Join(s.dir, "away")
		must(t, os.Mkdir(away, 0o700))
		commands := [][]string{
			{"restore", "whole.db"}, {"backup", filepath.Join(away, "copy.db"), "--force"}, {"export", filepath.Join(away, "copy.ndjson"), "--force"},
		}
		for _, args := range commands {
			if code := s.cut(b, syscall.SIGINT, args...); code != 130 {
				t.Errorf("an interrupted %s exits with %d", args[0], code)
			}
			if left := parts(t, s.dir, false); len(left) > 0 {
				t.Errorf("an interrupted %s leaves %q", args[0], left)
			}
		}
		for _, args := range commands {
			s.cut(b, syscall.SIGKILL, args...)
		}
		left := parts(t, away, true)
		if len(left) != 2 {
			t.Fatalf("killed commands left %q", left)
		}
		for _, name := range left {
			if r := s.run(b, "doctor"); !strings.Contains(r.stdout, name) {
				t.Errorf("doctor doesn't name %s: %s", name, r.stdout)
			}
		}
		s.ok(b, "purge", "q", "--yes")
		if left := parts(t, s.dir, false); len(left) > 0 {
			t.Errorf("after a purge there are %q", left)
		}
	})
}
