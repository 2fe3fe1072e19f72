package session

import (
	"fmt"
	"os"
	"os/exec"
	"testing"

	"golang.org/x/sys/unix"
)

// newTerminal returns the end of a new terminal that a program reads.
func (d desk) newTerminal() *os.File {
	screen, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	d.must(err)
	d.Cleanup(func() { screen.Close() })
	d.must(unix.IoctlSetPointerInt(int(screen.Fd()), unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetUint32(int(screen.Fd()), unix.TIOCGPTN)
	d.must(err)
	terminal, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	d.must(err)
	d.Cleanup(func() { terminal.Close() })
	return terminal
}

// Rules: SEE-8.11
func TestATerminalThatItsHostQueriesShowsNoTyping(t *testing.T) {
	for _, row := range []struct {
		host, terminal string
		showsTyping    bool
	}{
		{"claude-code", "iTerm.app", false},
		{"claude-code", "tmux", true},
		{"codex", "iTerm.app", true},
	} {
		d := newDesk(t)
		w := d.start(row.host, t.TempDir())
		w.kill() // that process has no terminal
		w.process = exec.CommandContext(t.Context(), "sleep", "600")
		w.process.Stdin, w.process.SysProcAttr = d.newTerminal(), &unix.SysProcAttr{Setsid: true, Setctty: true}
		d.must(w.process.Start())
		awaitArguments(w.process.Process.Pid)
		w.hook.Process, w.env["TERM_PROGRAM"] = w.process.Process.Pid, row.terminal

		w.fire("SessionStart")
		if at := d.LastInput(d.Records.Sessions()[0]); at.IsZero() == row.showsTyping {
			t.Errorf("%+v: the last input was at %v", row, at)
		}
	}
}
