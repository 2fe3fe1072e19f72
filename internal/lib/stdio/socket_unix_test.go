//go:build unix

package stdio

import (
	"errors"
	"io"
	"os"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// Rules: RPC-6.6
func TestGoPollerReadsASocketAndLeavesItsModeAlone(t *testing.T) {
	for kind, open := range map[string]func() ([2]int, error){
		"socket": func() ([2]int, error) { return unix.Socketpair(unix.AF_UNIX, unix.SOCK_STREAM, 0) },
		"pipe":   func() (fds [2]int, err error) { err = unix.Pipe(fds[:]); return fds, err },
	} {
		t.Run(kind, func(t *testing.T) {
			fds, err := open()
			if err != nil {
				t.Fatal(err)
			}
			input, writer := os.NewFile(uintptr(fds[0]), "input"), os.NewFile(uintptr(fds[1]), "writer")
			defer input.Close()

			lines := &LineReader{File: input, MaxBytes: 100}
			lines.UseGoPoller()
			defer lines.Release()
			if isPolled := lines.socket != nil; isPolled != (kind == "socket") {
				t.Errorf("Go's poller watches it: %t", isPolled)
			}
			if flags, err := unix.FcntlInt(input.Fd(), unix.F_GETFL, 0); err != nil || flags&unix.O_NONBLOCK != 0 {
				t.Errorf("the input has the flags %#x, %v; want it to block as before", flags, err)
			}

			writer.WriteString("ha")
			if line, err := lines.Next(time.Now().Add(10 * time.Millisecond)); !errors.Is(err, os.ErrDeadlineExceeded) {
				t.Fatalf("half a line gave %q, %v", line.Text, err)
			}
			writer.WriteString("lf\n")
			writer.Close()
			if line, err := lines.Next(time.Now().Add(time.Minute)); err != nil || string(line.Text) != "half" {
				t.Fatalf("the whole line gave %q, %v", line.Text, err)
			}
			if line, err := lines.Next(time.Time{}); !errors.Is(err, io.EOF) {
				t.Fatalf("the end gave %q, %v", line.Text, err)
			}
		})
	}
}
