//go:build unix

package interop_test

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// damage is a way to spoil a database file.
type damage struct {
	name  string
	spoil func(file *os.File, size int64) error
}

// overwritten spoils one page, counted from 0.
func overwritten(page int64) damage {
	return damage{fmt.Sprintf("page %d", page), func(file *os.File, _ int64) error {
		_, err := file.WriteAt([]byte(strings.Repeat("garbage!", 512)), page*4096)
		return err
	}}
}

func cut(to int64) damage {
	return damage{fmt.Sprintf("cut to %d bytes", to), func(file *os.File, _ int64) error { return file.Truncate(to) }}
}

func damages(pages int64) []damage {
	all := []damage{cut(3000), cut(9000), cut(pages * 4096 / 2)}
	for page := int64(0); page < pages; page += scale[int64](9, 1) {
		all = append(all, overwritten(page))
	}
	return all
}

// TestRestoreOverDamageKeepsTheDamagedFile spoils a database in many ways, with a worker on it, and
// runs what check prints. The backup is there then, and the damaged file with its log
// is kept.
// Rules: CARE-3.6, CARE-3.7
func TestRestoreOverDamageKeepsTheDamagedFile(t *testing.T) {
	onEach(t, func(t *testing.T, b binary) {
		s := newSite(t)
		s.private()
		s.ok(b, "subscribe", "s", "--as", "w", "--queue", "q")
		for n := range 40 {
			s.ok(b, "publish", "q", fmt.Sprintf(`"%d %s"`, n, strings.Repeat("x", 1500)))
		}
		s.ok(b, "vacuum")
		s.ok(b, "backup", filepath.Join(s.dir, "b.db"))
		leave := s.connect().close // so that nobody folds the log
		s.ok(b, "publish", "q", `"later"`)
		whole, err := os.ReadFile(s.db)
		if err != nil {
			t.Fatal(err)
		}
		log, err := os.ReadFile(s.db + "-wal")
		if err != nil {
			t.Fatal(err)
		}
		leave()
		for i, d := range damages(int64(len(whole)) / 4096) {
			t.Run(d.name, func(t *testing.T) {
				at := s.at(filepath.Join(s.dir, fmt.Sprint(i), "t.db"))
				at.t = t
				write(t, at.db, string(whole))
				logged := i%2 == 0
				if logged {
					write(t, at.db+"-wal", string(log))
				}
				file, err := os.OpenFile(at.db, os.O_RDWR, 0)
				if err != nil {
					t.Fatal(err)
				}
				if err := d.spoil(file, int64(len(whole))); err != nil {
					t.Fatal(err)
				}
				file.Close()
				if logged && at.run(b, "check").code == 0 {
					return // the log has the page too
				}
				given := int64(40)
				if logged {
					given++
				}
				at.restoreAsTold(b, given)
			})
		}
	})
}

// restoreAsTold runs check on a damaged database that gave so many ids, and then the
// command that it prints.
func (s *site) restoreAsTold(b binary, given int64) {
	s.t.Helper()
	found := s.run(b, "check")
	if found.code != 1 {
		s.t.Fatalf("check: exit %d, %q", found.code, found.stdout+found.stderr)
	}
	told := regexp.MustCompile(`tundish .*restore FILE`).FindString(found.stderr)
	if told == "" {
		s.t.Fatalf("check tells no way out: %s", found.stderr)
	}
	damaged, err := os.ReadFile(s.db)
	if err != nil {
		s.t.Fatal(err)
	}
	r := s.finish(s.typed(b, strings.Replace(told, "FILE", filepath.Join(s.dir, "b.db"), 1)))
	if r.code != 0 || r.stdout != "restored 40 items from "+filepath.Join(s.dir, "b.db")+"\n" {
		s.t.Fatalf("restore: exit %d, %q, %q", r.code, r.stdout, r.stderr)
	}
	if out := s.ok(b, "check"); out != "ok\n" {
		s.t.Error(out)
	}
	if n := id(s.t, s.ok(b, "publish", "q", `"after"`)); n <= given {
		s.t.Errorf("OBJ-1: the id %d is given again", n)
	}
	if !slices.Contains(strings.Fields(r.stderr), "kept") {
		s.t.Errorf("restore does not say where the damaged file is: %q", r.stderr)
	}
	kept := regexp.MustCompile(`"(.*[.]db)"`).FindStringSubmatch(r.stderr)
	if kept == nil {
		s.t.Fatal(r.stderr)
	}
	if strings.Contains(kept[1], "damaged") {
		if now, err := os.ReadFile(kept[1]); err != nil || string(now) != string(damaged) {
			s.t.Errorf("the damaged file is not kept as it was: %v", err)
		}
	}
}

// typed is a command as a person types it, for the build b.
func (s *site) typed(b binary, line string) *exec.Cmd {
	s.t.Helper()
	bin := filepath.Join(s.t.TempDir(), "bin")
	if err := errors.Join(os.Mkdir(bin, 0o700), os.Symlink(b.path, filepath.Join(bin, "tundish"))); err != nil {
		s.t.Fatal(err)
	}
	cmd := exec.CommandContext(s.t.Context(), "/bin/sh", "-c", line)
	cmd.Env, cmd.Dir = append(s.env, "PATH="+bin+":"+os.Getenv("PATH")), s.dir
	return cmd
}
