package inboxcmd

import (
	"bytes"
	"errors"
	"os"
	"time"

	"github.com/tundish-go/tundish/internal/lib/stdio"
)

// slowOutput is the standard output of follow, whose reader may be slow. A pull holds the
// database's write lock while it writes, so Write never waits for the reader. If only part of the
// text fits into the pipe, the pull fails, and waitUntilReady writes the rest without the lock. The
// next pull then produces the same text. Write reports success without writing it again, and so
// that pull marks the items as delivered (WAIT-3).
type slowOutput struct {
	file            *os.File
	unmarked        []byte // a text that is at least partly written, but whose items are not marked as delivered
	unwritten       []byte // the end of unmarked that is still to be written
	hasLargeBatches bool   // a text has exceeded stdio.Chunk, so the pipe must be empty before each pull

	// written tells resume how the last Write ended. Write sends its text if it has succeeded, and
	// always closes the channel.
	written chan []byte
}

// errSlowReader reports that the pipe had no room for the whole text.
var errSlowReader = errors.New("the reader is slow")

// readerWait is how long one call of waitUntilReady waits for a slow reader.
const readerWait = 250 * time.Millisecond

// SetWriteDeadline ignores the deadline, and prepares for the next Write. Because the method
// exists, Inbox.Pull abandons a Write that blocks unexpectedly, as on a stalled terminal. After
// such a pull, the caller must call resume.
func (o *slowOutput) SetWriteDeadline(time.Time) error {
	o.written = make(chan []byte, 1)
	return nil
}

// resume waits for the end of an abandoned Write, so that its text is not written twice.
func (o *slowOutput) resume() {
	if text := <-o.written; text != nil {
		o.unmarked = text
	}
}

// Write writes as much of text as fits without blocking, and returns errSlowReader if some is left
// over. If an earlier pull has already written the same text (see unmarked), Write succeeds without
// writing.
func (o *slowOutput) Write(text []byte) (n int, err error) {
	defer func() {
		if err == nil {
			o.written <- text
		}
		close(o.written)
	}()

	begun := o.unmarked
	o.unmarked = nil
	if begun != nil && bytes.Equal(begun, text) {
		return len(text), nil
	}

	if len(text) > stdio.Chunk && !o.hasLargeBatches {
		o.hasLargeBatches = true
		if stdio.WaitEmpty(o.file, 0) != nil {
			return 0, errSlowReader
		}
	}

	n, err = stdio.WriteUntil(o.file, text, time.Now())
	if errors.Is(err, os.ErrDeadlineExceeded) {
		err = errSlowReader
		if n == len(text) { // on systems without write deadlines
			return n, nil
		}
		if n > 0 {
			o.unmarked, o.unwritten = text, text[n:]
		}
	}
	return n, err
}

// waitUntilReady writes the rest of the last text, and reports whether there is room for another.
// It waits for readerWait at most. It returns an error if the reader has gone.
func (o *slowOutput) waitUntilReady() (bool, error) {
	until := time.Now().Add(readerWait)
	n, err := stdio.WriteUntil(o.file, o.unwritten, until)
	o.unwritten = o.unwritten[n:]
	if err == nil {
		err = stdio.WaitOutput(o.file, time.Until(until))
	}
	if err == nil && o.hasLargeBatches {
		err = stdio.WaitEmpty(o.file, time.Until(until))
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return false, nil
	}
	return err == nil, err
}
