package monitor

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// Linux gives a user 128 instances of inotify by default.
// Rules: WAKE-2.6
func TestManyAlarmsTakeNoInotifyInstance(t *testing.T) {
	path := filepath.Join(t.TempDir(), "t.db")
	var alarms []alarm
	for range 200 {
		a := newAlarm(path)
		t.Cleanup(func() { _ = a.close() })
		if alarms = append(alarms, a); !a.set(path) {
			t.Fatalf("alarm %d cannot be set", len(alarms))
		}
	}
	open, _ := filepath.Glob("/proc/self/fd/*")
	for _, link := range open {
		if target, _ := os.Readlink(link); target == "anon_inode:inotify" {
			t.Fatalf("%s is an instance of inotify", link)
		}
	}
	polled{T: t}.write(path)
	for i, a := range alarms {
		if !a.wait(t.Context(), time.Minute) {
			t.Fatalf("alarm %d did not ring", i+1)
		}
	}
}

// Rules: WAKE-2.5
func TestSharedFileSystemsGetNoAlarm(t *testing.T) {
	for name, kind := range map[string]uint32{
		"FUSE and virtiofs": unix.FUSE_SUPER_MAGIC, "9p": unix.V9FS_MAGIC, "NFS": unix.NFS_SUPER_MAGIC, "SMB": unix.SMB2_SUPER_MAGIC,
	} {
		if reportsEveryWrite(kind) {
			t.Errorf("%s counts as local", name)
		}
	}
	a := newAlarm("")
	defer func() { _ = a.close() }()
	if a.set("/proc/t.db") {
		t.Error("an alarm was set on a file system that reports nothing")
	}
}
