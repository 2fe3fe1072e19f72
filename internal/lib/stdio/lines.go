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

	unread     []byte
	inLongLine bool // the rest of a long line
	atEOF      bool
}

// Line is a line without its newline. If it is Long, Text is only its beginning.
type Line struct {
	Text []byte
	Long bool
}

// Next returns the next line, without a byte order mark: files that were joined have one
// each (IN-1). Its text is valid until the next call. A line is returned as soon as it is too
// long, and the next call skips its rest (IN-2).
//
// At the end of the input, the error is io.EOF. If no whole line has come by until, it is
// os.ErrDeadlineExceeded, and the next call continues. The zero time means no limit.
func (r *LineReader) Next(until time.Time) (Line, error) {
	if err := r.skipLongLine(until); err != nil {
		return Line{}, err
	}
	searched := 0
	for {
		if end := bytes.IndexByte(r.unread[searched:], '\n'); end >= 0 {
			return r.takeLine(searched+end, 1), nil
		}
		searched = len(r.unread)
		if r.inLongLine = searched > r.Most; r.inLongLine || r.atEOF && searched > 0 {
			return r.takeLine(searched, 0), nil
		}
		if r.atEOF {
			return Line{}, io.EOF
		}
		if err := r.fill(until); err != nil {
			return Line{}, err
		}
	}
}

// HasLine reports whether Next can return a whole line without reading.
func (r *LineReader) HasLine() bool { return bytes.IndexByte(r.unread, '\n') >= 0 }

// takeLine returns the first n bytes of the input as a line, and skips the newline.
func (r *LineReader) takeLine(n, newline int) Line {
	line := Line{Text: domain.TrimBOM(r.unread[:min(n, r.Most)]), Long: n > r.Most}
	r.unread = r.unread[n+newline:]
	r.Number++
	return line
}

// skipLongLine drops the rest of a long line, which may never end.
func (r *LineReader) skipLongLine(until time.Time) error {
	for r.inLongLine && !r.atEOF {
		if err := r.fill(until); err != nil {
			return err
		}
		if _, rest, found := bytes.Cut(r.unread, []byte("\n")); found {
			r.unread, r.inLongLine = rest, false
			break
		}
		r.unread = r.unread[:0]
		if !until.IsZero() && time.Now().After(until) {
			return os.ErrDeadlineExceeded
		}
	}
	return nil
}

func (r *LineReader) fill(until time.Time) error {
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
		r.atEOF = true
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
