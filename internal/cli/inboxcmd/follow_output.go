package inboxcmd

import (
	"bytes"
	"errors"
	"os"
	"time"

	"github.com/tundish-go/tundish/internal/lib/stdio"
)

// slowOutput is standard output for follow, whose reader may be slow. A pull holds the
// write lock while it writes, so it never waits for the reader. What does not fit into
// the pipe is written later. The next pull has the same text, and then marks its items
// (WAIT-3).
type slowOutput struct {
	file            *os.File
	unmarked        []byte // begun, and not marked yet
	unwritten       []byte // of text: what is not written yet
	hasLargeBatches bool   // batches may need more room than one chunk

	written chan []byte // gets the text of the last Write when that ends; nil if it failed
}

// errSlowReader says that the reader has not taken the whole text yet.
var errSlowReader = errors.New("the reader is slow")

// readerWait is how long one look waits for a slow reader.
const readerWait = 250 * time.Millisecond

// SetWriteDeadline lets the pull abandon a Write that blocks all the same, as on a stalled
// terminal. Call resume then.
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

// Write writes as much as fits now. It succeeds if the reader has the whole text already.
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
		if n == len(text) { // where a write cannot be bounded
			return n, nil
		}
		if n > 0 {
			o.unmarked, o.unwritten = text, text[n:]
		}
	}
	return n, err
}

// waitUntilReady writes the rest of the last text, and reports whether another one can be written.
// It waits a moment for both. If the reader has gone, it returns an error.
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
