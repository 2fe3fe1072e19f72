package stdio

import (
	"errors"
	"os"
	"time"
)

// WaitEmpty waits until the reader has read everything in a pipe, but no longer than
// left. It fails if the reader has gone. Other files are always empty.
func WaitEmpty(file *os.File, timeout time.Duration) error {
	if info, err := file.Stat(); err != nil || info.Mode()&os.ModeNamedPipe == 0 {
		return nil
	}
	for end := time.Now().Add(timeout); bytesInPipe(file) > 0; time.Sleep(time.Millisecond) { // no event tells it
		if !time.Now().Before(end) {
			return os.ErrDeadlineExceeded
		}
		if err := WaitOutput(file, 0); err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
			return err
		}
	}
	return nil
}
