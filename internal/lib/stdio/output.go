// Package stdio reads and writes the standard streams with deadlines, and without goroutines. Start
// reading at [Output] and [LineReader]. The package also reads files that hold a secret.
package stdio

import (
	"errors"
	"os"
	"time"
)

// State says whether standard output was open when the process started. That is hard to tell later,
// because the Go runtime replaces a closed one with /dev/null.
type State uint8

// The values of State. Suspect means that standard output is /dev/null, and that either the runtime
// or the caller may have opened it.
const (
	Open State = iota
	Closed
	Suspect
)

// Output is standard output with a deadline for writes.
type Output struct {
	File     *os.File
	State    State
	deadline time.Time // zero: none
	Parent   int       // if not 0, writes fail once the parent process with this id has ended
}

var (
	errClosed      = errors.New("standard output is closed")
	errParentEnded = errors.New("the process that started this one has ended")
)

// SetWriteDeadline sets the time at which a write fails. The zero time means no limit. On
// systems that cannot report whether a write would block, a late write fails only once it has ended.
func (o *Output) SetWriteDeadline(t time.Time) error {
	o.deadline = t
	return nil
}

// HasReader reports whether somebody may still read the output.
func (o *Output) HasReader() bool {
	err := WaitOutput(o.File, 0)
	return err == nil || errors.Is(err, os.ErrDeadlineExceeded)
}

// Write writes all of p or fails. It also fails if Parent has ended.
func (o *Output) Write(p []byte) (int, error) {
	if o.State == Closed {
		return 0, errClosed
	}

	var n int
	var err error
	if o.deadline.IsZero() {
		n, err = o.File.Write(p)
	} else {
		n, err = WriteUntil(o.File, p, o.deadline)
	}

	var path *os.PathError
	if errors.As(err, &path) {
		err = path.Err
	}
	if err == nil && o.Parent != 0 && os.Getppid() != o.Parent {
		err = errParentEnded
	}
	return n, err
}
