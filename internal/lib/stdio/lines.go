package stdio

import (
	"bytes"
	"errors"
	"io"
	"os"
	"runtime"
	"time"

	"github.com/tundish-go/tundish/domain"
)

// LineReader reads lines, and can stop waiting for one. It asks the system whether there
// is input before it reads, so that it needs no goroutine.
type LineReader struct {
	File   *os.File
	Most   int   // bytes of a line that are kept
	Number int64 // of the line returned last, from 1

	unread  []byte
	skipped int64 // bytes already thrown away of a line that is too long
	ended   bool
}

// Line is a line without its newline. Size is its length. If it is longer than the reader
// keeps, Text is empty.
type Line struct {
	Text []byte
	Size int64
}

// Next returns the next line. Its text is valid until the next call. At the end of the
// input, the error is io.EOF. If no whole line has come by until, it is
// os.ErrDeadlineExceeded, and the next call continues. The zero time means no limit.
func (r *LineReader) Next(until time.Time) (Line, error) {
	searched := 0
	for {
		if end := bytes.IndexByte(r.unread[searched:], '\n'); end >= 0 {
			return r.take(searched+end, 1), nil
		}
		if len(r.unread) > r.Most {
			r.skipped += int64(len(r.unread))
			r.unread = r.unread[:0]
		}
		searched = len(r.unread)
		if r.ended {
			if searched == 0 && r.skipped == 0 {
				return Line{}, io.EOF
			}
			return r.take(searched, 0), nil
		}
		if err := r.more(until); err != nil {
			return Line{}, err
		}
	}
}

// take returns the first n bytes of the input as a line, and skips the newline.
func (r *LineReader) take(n, newline int) Line {
	line := Line{Text: r.unread[:n], Size: r.skipped + int64(n)}
	if r.skipped > 0 {
		line.Text = nil
	}
	r.unread = r.unread[n+newline:]
	r.skipped = 0
	r.Number++
	return line
}

func (r *LineReader) more(until time.Time) error {
	if !until.IsZero() {
		if err := WaitInput(r.File, time.Until(until)); err != nil {
			return err
		}
	}
	const step = 64 << 10
	if cap(r.unread)-len(r.unread) < step {
		r.unread = append(make([]byte, 0, 2*len(r.unread)+2*step), r.unread...)
		FreeLargeBuffers(len(r.unread))
	}
	n, err := r.File.Read(r.unread[len(r.unread) : len(r.unread)+step])
	r.unread = r.unread[:len(r.unread)+n]
	switch {
	case errors.Is(err, io.EOF):
		r.ended = true
	case err != nil:
		return &domain.Error{Code: domain.IO, Text: "standard input cannot be read", Err: err}
	}
	return nil
}

// FreeLargeBuffers frees the old buffers of a large input. The machine may be small, and
// the garbage collector would wait until twice as much is in use.
func FreeLargeBuffers(size int) {
	if size > 1<<20 {
		runtime.GC()
	}
}
