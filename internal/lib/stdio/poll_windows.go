package stdio

import (
	"errors"
	"os"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/windows"
)

// WriteUntil writes p, and cancels the write if it still blocks at the deadline (PULL-12).
func WriteUntil(file *os.File, p []byte, deadline time.Time) (int, error) {
	handle := windows.Handle(file.Fd())
	late := time.AfterFunc(max(time.Until(deadline), 10*time.Millisecond), func() { _ = windows.CancelIoEx(handle, nil) })
	defer late.Stop()
	n, err := file.Write(p)
	if errors.Is(err, windows.ERROR_OPERATION_ABORTED) {
		err = os.ErrDeadlineExceeded
	}
	return n, err
}

// pipeState returns how many bytes can be read from a pipe, and whether its other end is open.
// Ok is false for other files.
func pipeState(file *os.File) (readable uint32, open, ok bool) {
	const pipeLocalInformation, connected = 24, 3
	var info [10]uint32
	err := windows.NtQueryInformationFile(windows.Handle(file.Fd()), new(windows.IO_STATUS_BLOCK), (*byte)(unsafe.Pointer(&info)), uint32(unsafe.Sizeof(info)), pipeLocalInformation)
	return info[5], info[8] == connected, err == nil
}

// WaitOutput fails if the reader of a pipe has gone. It does not wait on Windows, so the next write
// may block.
func WaitOutput(file *os.File, _ time.Duration) error {
	if _, open, ok := pipeState(file); ok && !open {
		return syscall.EPIPE
	}
	return nil
}

// WaitInput waits until a pipe has input or has ended, for at most the given time. Other files
// cannot be polled, and count as having input unless that time is zero or less.
func WaitInput(file *os.File, timeout time.Duration) error {
	for end := time.Now().Add(timeout); ; time.Sleep(time.Millisecond) { // no event signals input in a pipe
		readable, open, isPipe := pipeState(file)
		hasInputOrEnded := readable > 0 || !open
		switch {
		case isPipe && hasInputOrEnded, !isPipe && timeout > 0:
			return nil
		case !time.Now().Before(end):
			return os.ErrDeadlineExceeded
		}
	}
}
