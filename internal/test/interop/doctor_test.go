//go:build unix

package interop_test

import (
	"io"
	"os"
	"strings"
	"syscall"
	"testing"

	"github.com/tundish-go/tundish/internal/test/short"
)

// readOn reads from the log of the database without end, as another SQLite program
// in a transaction would, and returns how to end that.
func (s *site) readOn(b binary) (end func()) {
	s.t.Helper()
	c := s.connect()
	s.ok(b, "publish", "p", "0") // something in the log
	s.ok(b, "status")            // reads from there, and notes where
	c.lock(c.shm, syscall.F_RDLCK, readerByte, 1)
	return c.close
}

// doctor runs a doctor and returns its lines that are not ok.
func (s *site) doctor(b binary, code int) (ill []string) {
	s.t.Helper()
	r := s.run(b, "doctor")
	for n := 0; n < 5 && strings.Contains(r.stdout, "and a hook may have 400"); n++ { // the machine was busy
		r = s.run(b, "doctor")
	}
	if r.code != code || r.stderr != "" || !strings.Contains(r.stdout, "database: "+s.db+" is sound") {
		s.t.Fatalf("doctor: exit %d, want %d, with\n%s%s", r.code, code, r.stdout, r.stderr)
	}
	for line := range strings.Lines(r.stdout) {
		if !strings.HasPrefix(line, "ok ") {
			ill = append(ill, strings.TrimSuffix(line, "\n"))
		}
	}
	return ill
}

// finds fails unless a doctor finds just one thing, about something, and says each
// of the words of it.
func (s *site) finds(b binary, about string, words ...string) {
	s.t.Helper()
	ill := s.doctor(b, 1)
	if len(ill) != 1 || !strings.HasPrefix(ill[0], "wrong   "+about+": ") {
		s.t.Fatalf("the doctor finds %q", ill)
	}
	for _, word := range words {
		if !strings.Contains(ill[0], word) {
			s.t.Errorf("%q is not in %q", word, ill[0])
		}
	}
}

func (s *site) healthy(b binary) {
	s.t.Helper()
	if ill := s.doctor(b, 0); len(ill) > 0 {
		s.t.Fatalf("the doctor finds %q", ill)
	}
}

// clinic is a site in which all is well.
func clinic(t *testing.T, b binary) *site {
	t.Helper()
	s := newSite(t)
	self := s.dir + "/tundish" // a hook is known by that name
	if err := os.Link(b.path, self); err != nil {
		t.Fatal(err)
	}
	s.env = append(s.env, "PATH="+s.dir+":"+os.Getenv("PATH")) // where an agent finds it
	s.ok(binary{b.name, self}, "init", "claude-code", "--as", "w", "--queue", "q", "--allow", "--yes")
	s.ok(b, "publish", "q", "1")
	s.ok(b, "pull", "q", "--as", "w")
	for _, queue := range []string{"p", "junk"} { // of the tests
		s.ok(b, "subscribe", queue, "--as", "v", "--queue", queue, "--select", "latest", "--limit", "1")
	}
	s.healthy(b)
	return s
}

// A write lock that another program holds is named, with how to find who
// does; nothing is wrong once it is free.
// Rules: SETUP-9.3
func TestDoctorFindsAHeldLock(t *testing.T) {
	onEach(t, func(t *testing.T, b binary) {
		s := clinic(t, b)
		release := s.holdWriteLock()
		s.finds(b, "locks", "held the write lock for 2s", "; end that process, which this finds: fuser "+s.db)
		release()
		s.healthy(b)
	})
}

// A log that grows while another program reads from it without end is
// named. When that has ended, the command of the remedy makes it short again.
// Rules: SETUP-9.3
func TestDoctorFindsALongLog(t *testing.T) {
	short.Skip(t)
	onEach(t, func(t *testing.T, b binary) {
		s := clinic(t, b)
		end := s.readOn(b)
		publish := s.command(b, "publish", "p", "--lines")
		line := `"` + strings.Repeat("x", 1_000_000) + "\"\n"
		lines := make([]io.Reader, 68) // what this process holds counts as its children's: one line
		for i := range lines {
			lines[i] = strings.NewReader(line)
		}
		publish.Stdin = io.MultiReader(lines...)
		s.expect(publish)
		vacuum := []string{"--db", s.db, "--config", s.config, "vacuum"}
		s.finds(b, "database", "the log of the database has ", " MiB, because a program keeps reading from it", "; end that process, then run tundish "+strings.Join(vacuum, " "))
		end()
		s.healthy(b) // nobody is to blame for what the reader left
		s.ok(b, "vacuum")
		s.healthy(b)
	})
}

// Maintenance that is at work is no reason to end a process.
// Rules: SETUP-9.4
func TestDoctorLeavesMaintenanceAlone(t *testing.T) {
	short.Skip(t)
	onEach(t, func(t *testing.T, b binary) {
		s := clinic(t, b)
		s.publishMiB(b, "junk", 40)
		vacuum, said := s.vacuuming(b)
		if err := vacuum.Process.Signal(syscall.SIGSTOP); err != nil {
			t.Fatal(err)
		}
		r := s.run(b, "doctor")
		if err := vacuum.Process.Signal(syscall.SIGCONT); err != nil {
			t.Fatal(err)
		}
		if err := vacuum.Wait(); err != nil {
			t.Errorf("vacuum: %v, %s", err, said)
		}
		const note = "note    maintenance: a vacuum, purge, delete, restore or conversion is at work; run doctor again when it has ended\n"
		if r.code != 0 || strings.Contains(r.stdout, "wrong ") || strings.Count(r.stdout, note) != 1 {
			t.Errorf("doctor: exit %d with\n%s%s", r.code, r.stdout, r.stderr)
		}
		s.healthy(b)
	})
}
