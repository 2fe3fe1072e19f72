//go:build linux || darwin

package platform

import (
	"path/filepath"
	"testing"
)

// Rules: STO-5.6
func TestMountsOfMacOSAreRecognized(t *testing.T) {
	for mount, want := range map[[2]string]string{
		{"macfuse", "ann@host:/srv"}: "sshfs", {"osxfuse", "host:"}: "sshfs", {"macfuse_sshfs", "work"}: "sshfs",
		{"macfuse", "/Users/ann/a:b"}: "macfuse", {"macfuse", "macfuse://1234"}: "macfuse", {"nfs", "host:/srv"}: "nfs", {"apfs", "/dev/disk3"}: "apfs",
	} {
		if got := macFSName(mount[0], mount[1]); got != want {
			t.Errorf("%q is %s, want %s", mount, got, want)
		}
	}
}

// The lock queue of macOS and the marks of long work do not exclude each other.
// Rules: STO-12.1
func TestLockQueueAndMaintenanceLocksDoNotConflict(t *testing.T) {
	log := filepath.Join(t.TempDir(), "t.db-wal")
	if err := CreateEmpty(log, 0o600); err != nil {
		t.Fatal(err)
	}
	backup, first := LockWork(log, LongRead), awaitByteLock(log)
	defer backup.Close()
	if first == nil || WorkLocked(log, Maintenance) || LockWork(log, queueByte) != nil {
		t.Fatal("the first in the queue does not hold just its own byte")
	}
	vacuum := LockWork(log, Maintenance)
	defer vacuum.Close()
	if !WorkLocked(log, Maintenance) || !WorkLocked(log, LongRead) {
		t.Error("a mark is missing")
	}
	second := make(chan error)
	go func() { second <- awaitByteLock(log).Close() }()
	_ = first.Close()
	if err := <-second; err != nil {
		t.Errorf("the second one got no turn: %v", err)
	}
}
