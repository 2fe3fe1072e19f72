package records

import (
	"io/fs"
	"strings"
	"syscall"
	"testing"
)

func TestWrapErrorGivesTheRemedyForItsCause(t *testing.T) {
	for cause, want := range map[syscall.Errno]string{
		syscall.EACCES: "make sessions writable",
		syscall.ENOSPC: "free space on the disk of sessions",
		syscall.EDQUOT: "free space on the disk of sessions",
	} {
		store := &Store{folder: "sessions/inbox"}
		if got := store.WrapError(&fs.PathError{Op: "write", Path: "pauses", Err: cause}); !strings.Contains(got.Error(), want) {
			t.Errorf("%v: got %q, want %q in it", cause, got, want)
		}
	}
}
