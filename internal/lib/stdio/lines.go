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

// LineReader reads lines with a deadline. It polls for input before it reads, so it needs no
// goroutine.
type LineReader struct {
	File     *os.File
	MaxBytes int   // the most bytes of a line that are returned
	Number   int64 // the number of the last returned line, from 1
	// SplitsAtCR makes CR and CRLF end a line too. They are then no part of its text.
	SplitsAtCR bool

	unread     []byte // read from File, but not returned yet
	inLongLine bool   // the rest of a line that was too long must still be skipped
	atEOF      bool
	isAfterCR  bool // the last byte that was read is a carriage return

	socket *os.File // a duplicate of File that Go's network poller watches, or nil
}

// UseGoPoller makes the reader wait without occupying a thread, if File is a socket. The goroutines that a line wakes
// can then run on the reader's thread, which saves waking another. From then on, Next reads nothing if its deadline has
// already passed. Call Release when you are done with the reader.
func (r *LineReader) UseGoPoller() {
	if r.socket == nil {
		r.socket = registerSocket(r.File)
	}
}

// Release undoes UseGoPoller. It does not close File.
func (r *LineReader) Release() {
	if r.socket != nil {
		_ = r.socket.Close() // it was only read
		r.socket = nil
	}
}

// Line is a line without its newline. If Long is set, the line exceeded LineReader.MaxBytes, and Text
// is only its beginning.
type Line struct {
	Text []byte
	Long bool
}

// Next returns the next line, whose text is valid until the next call. It removes a byte order mark
// from every line, because concatenated files may have one each (IN-1). A line that is too long is
// returned as soon as that is clear, and the next call skips its rest (IN-2).
//
// At the end of the input, the error is io.EOF. If no whole line has arrived by until, the error is
// os.ErrDeadlineExceeded, and the next call continues where this one stopped. The zero time means
// no limit.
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
		r.inLongLine = searched > r.MaxBytes
		lacksFinalNewline := r.atEOF && searched > 0
		if r.inLongLine || lacksFinalNewline {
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

// takeLine consumes n buffered bytes as a line, plus the newline after them, whose length is 0 or
// 1.
func (r *LineReader) takeLine(n, newline int) Line {
	line := Line{Text: domain.TrimBOM(r.unread[:min(n, r.MaxBytes)]), Long: n > r.MaxBytes}
	r.unread = r.unread[n+newline:]
	r.Number++
	return line
}

// skipLongLine discards the rest of a line that was too long. It observes the deadline even while
// input flows, because the line may never end.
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

// fill reads more input into the buffer. It waits for input no longer than until.
func (r *LineReader) fill(until time.Time) error {
	const step = 64 << 10
	if cap(r.unread)-len(r.unread) < step {
		r.unread = append(make([]byte, 0, 2*len(r.unread)+2*step), r.unread...)
		FreeLargeBuffers(len(r.unread))
	}

	n, err := r.read(r.unread[len(r.unread):len(r.unread)+step], until)
	if r.SplitsAtCR {
		n = r.convertLineEnds(r.unread[len(r.unread) : len(r.unread)+n])
	}
	r.unread = r.unread[:len(r.unread)+n]

	if errors.Is(err, io.EOF) {
		r.atEOF = true
		return nil
	}
	return err
}

// read reads once. It waits for input no longer than until.
func (r *LineReader) read(p []byte, until time.Time) (n int, err error) {
	if r.socket != nil {
		n, err = readSocket(r.socket, p, until)
	} else {
		if !until.IsZero() {
			if err := WaitInput(r.File, time.Until(until)); err != nil {
				return 0, err
			}
		}
		n, err = r.File.Read(p)
	}

	if err == nil || errors.Is(err, io.EOF) || errors.Is(err, os.ErrDeadlineExceeded) {
		return n, err
	}
	return n, &domain.Error{Code: domain.IO, Text: "standard input cannot be read", Err: err}
}

// convertLineEnds replaces CR and CRLF by LF in place, and returns the new length. A CRLF may span two reads.
func (r *LineReader) convertLineEnds(read []byte) int {
	converted := read[:0]
	for _, c := range read {
		if c == '\r' {
			converted = append(converted, '\n')
		} else if c != '\n' || !r.isAfterCR {
			converted = append(converted, c)
		}
		r.isAfterCR = c == '\r'
	}
	return len(converted)
}

// FreeLargeBuffers runs the garbage collector if an input of size bytes is large, to free the
// buffers that it has outgrown. The machine may be small, and the collector would otherwise wait
// until the heap has doubled.
func FreeLargeBuffers(size int) {
	if size > 1<<20 {
		runtime.GC()
	}
}
