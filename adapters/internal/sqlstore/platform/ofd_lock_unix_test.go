//go:build linux || darwin

package platform

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// A child process has copies of all descriptors between its fork and its exec.
// Rules: STO-12.1
func TestWorkEndsDespiteACopyOfItsDescriptor(t *testing.T) {
	log := filepath.Join(t.TempDir(), "inbox.db-wal")
	if err := os.WriteFile(log, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, work := range []Work{Maintenance, LongRead} {
		first, second := LockWork(log, work), LockWork(log, work)
		duplicate, err := syscall.Dup(int(second.Fd()))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = syscall.Close(duplicate) })

		UnlockWork(first)
		if !WorkLocked(log, work) {
			t.Errorf("work %d is no longer announced, although one of two operations goes on", work)
		}
		UnlockWork(second)
		if WorkLocked(log, work) {
			t.Errorf("work %d is still announced after both operations have ended", work)
		}
	}
}
