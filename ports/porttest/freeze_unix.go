//go:build unix

package porttest

import (
	"os"
	"syscall"
	"testing"
)

// Freeze suspends a process, simulating a machine that is asleep or has lost its disk. It reports whether the operating
// system supports this.
func Freeze(t testing.TB, process *os.Process) bool {
	t.Helper()
	if err := process.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	return true
}
