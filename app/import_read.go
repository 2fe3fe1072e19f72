package app

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// maxLine is the longest line of an export in bytes: a payload and everything around
// it.
const maxLine = MaxPayloadBytes + 4<<20

// maxBlank is how many bytes of blank lines may follow each other.
const maxBlank = 1 << 20

// sink receives the lines of an export.
type sink interface {
	header(headerLine) error
	subscription(inbox.Subscription, []inbox.Binding) error
	limit(QueueLimit) error
	item(context.Context, itemLine) error
	dedupe(inbox.Dedupe) error
	scheduled(inbox.Scheduled) error
}

// reading is the state of reading an export.
type reading struct {
	in      *Inbox
	sink    sink
	lines   int64 // number of lines so far, without blank ones
	blank   int   // bytes of blank lines since the last other one
	place   int   // index in the order of line types
	ended   bool
	version int
	top     int64               // the highest id according to the header
	last    int64               // id of the last item
	bound   map[string][]string // subscribers of each subscription
	waits   map[int64]bool      // numbers of scheduled messages
}

// read checks all lines of an export and passes them to a sink. An error names its
// line.
func (in *Inbox) read(ctx context.Context, source io.ReadSeeker, to sink) error {
	if _, err := source.Seek(0, io.SeekStart); err != nil {
		return unreadable(err)
	}
	r := &reading{in: in, sink: to, bound: map[string][]string{}, waits: map[int64]bool{}}
	scanner := bufio.NewScanner(source)
	scanner.Buffer(make([]byte, 0, 64<<10), maxLine)
	var number int64
	for scanner.Scan() && scanner.Err() == nil { // a failed read leaves half a line
		number++
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err := r.next(ctx, scanner.Bytes()); err != nil {
			return atLine(number, err)
		}
	}
	switch err := scanner.Err(); {
	case errors.Is(err, bufio.ErrTooLong):
		return atLine(number+1, malformed("it is longer than %d bytes", maxLine))
	case err != nil:
		return unreadable(err)
	case r.lines == 0:
		return notExport("there is nothing")
	case !r.ended:
		return atLine(number, malformed("it is the last one, but no end line: the rest is missing"))
	}
	return nil
}

func unreadable(err error) error {
	return &domain.Error{Code: domain.IO, Text: "the export cannot be read", Err: err}
}

func malformed(format string, args ...any) error {
	return &domain.Error{Code: domain.Payload, Text: fmt.Sprintf(format, args...)}
}

func notExport(what string) error {
	return &domain.Error{Code: domain.Payload, Text: what, Remedy: "give what tundish export has written"}
}

// atLine adds the line number to an error. Errors of the store do not get one.
func atLine(number int64, err error) error {
	code := domain.CodeOf(err)
	if code != domain.Payload && code != domain.Invalid {
		return err
	}
	return &domain.Error{Code: domain.Payload, Text: fmt.Sprintf("line %d", number), Err: err}
}

// next reads a line, and skips what an editor may have added (IN-1).
func (r *reading) next(ctx context.Context, text []byte) error {
	if text = domain.TrimBOM(text); len(bytes.TrimSpace(text)) == 0 {
		if r.blank += len(text) + 1; r.blank > maxBlank {
			return malformed("there are more than %d bytes of blank lines", maxBlank)
		}
		return nil
	}
	if err := cmp.Or(domain.CheckEncoding("it", text), domain.CheckUTF8("it", text)); err != nil {
		return err
	}
	err := r.line(ctx, text)
	r.lines, r.blank = r.lines+1, 0
	return err
}

func (r *reading) line(ctx context.Context, text []byte) error {
	var kind struct{ Type string }
	types := [...]string{typeHeader, typeSubscription, typeLimit, typeItem, typeDedupe, typeScheduled, typeEnd}
	if err := json.Unmarshal(text, &kind); err != nil {
		if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
			return notExport(fmt.Sprintf("it is no JSON object: at byte %d: %v", syntax.Offset, err))
		}
		return notExport("it is no JSON object")
	}
	place := slices.Index(types[:], kind.Type)
	switch {
	case r.lines == 0 && place != 0:
		return notExport("it is no header of an export")
	case place < 0:
		return notExport(fmt.Sprintf("there is no type %q", domain.Shorten(kind.Type)))
	case place < r.place || place == 0 && r.lines > 0 || r.ended:
		return malformed("a line of type %s cannot come here", kind.Type)
	}
	r.place = place
	switch kind.Type {
	case typeHeader:
		return r.header(text)
	case typeSubscription:
		return r.subscription(text)
	case typeLimit:
		return r.limit(text)
	case typeItem:
		return r.item(ctx, text)
	case typeDedupe:
		return r.dedupe(text)
	case typeScheduled:
		return r.scheduled(text)
	}
	return r.end(text)
}

// decode parses one JSON object. It refuses unknown fields.
func decode(text []byte, line any) error {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(line); err != nil {
		return malformed("%v", err)
	}
	return nil
}

func (r *reading) header(text []byte) error {
	var line headerLine
	if err := json.Unmarshal(text, &line); err != nil || line.Format != formatName {
		return notExport("it is no header of an export")
	}
	if line.Version != plainVersion && line.Version != formatVersion {
		return &domain.Error{
			Code: domain.Newer, Remedy: "install a newer tundish",
			Text: fmt.Sprintf("the export has version %d, and this tundish knows %d", line.Version, formatVersion),
		}
	}
	if err := decode(text, &line); err != nil {
		return err
	}
	if !natural(line.LastItem, line.LastPull, line.LastScheduled) {
		return malformed("a number is out of range")
	}
	r.top, r.version = line.LastItem, line.Version
	return r.sink.header(line)
}

func (r *reading) end(text []byte) error {
	var line endLine
	if err := decode(text, &line); err != nil {
		return err
	}
	if line.Lines != r.lines {
		return malformed("it says that %d lines came before, but there were %d", line.Lines, r.lines)
	}
	r.ended = true
	return nil
}

// maxNumber is the highest number in an import, so that there are enough higher ones
// for new items.
const maxNumber = 1 << 62

// natural reports whether ids and counts are in the valid range.
func natural(numbers ...int64) bool {
	return !slices.ContainsFunc(numbers, func(n int64) bool { return n < 0 || n > maxNumber })
}
