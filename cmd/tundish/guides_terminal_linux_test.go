package main_test

import (
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

// readersTerminal returns both ends of a terminal of 80 columns, or nil if the system has none.
func readersTerminal(t *testing.T) (screen, program *os.File) {
	t.Helper()
	if _, err := os.Stat("/dev/ptmx"); err != nil {
		return nil, nil
	}

	screen, program = pseudoTerminal(t)
	if err := unix.IoctlSetWinsize(int(program.Fd()), unix.TIOCSWINSZ, &unix.Winsize{Row: 50, Col: 80}); err != nil {
		t.Fatal(err)
	}
	return screen, program
}
