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

// importSink receives the validated lines of an export, in their order.
type importSink interface {
	header(headerLine) error
	subscription(importedSubscription) error
	limit(QueueLimit) error
	item(context.Context, itemLine) error
	dedupe(inbox.Dedupe) error
	scheduled(inbox.Scheduled) error
	periodic(periodicLine) error
}

// importedSubscription is the content of a validated subscriptionLine.
type importedSubscription struct {
	inbox.Subscription
	bindings []inbox.Binding
	marks    workerMarks
}

// exportParser validates the lines of an export, and passes them to a sink.
type exportParser struct {
	in               *Inbox
	sink             importSink
	lines            int64 // number of lines so far, without blank ones
	blankBytes       int   // bytes of blank lines since the last other one
	lastRank         int   // the rank of the last line's type; types must not go back in rank
	ended            bool  // the end line was read
	version          int
	maxItemID        int64               // the highest id according to the header
	lastItemID       int64               // id of the last item
	subscribers      map[string][]string // subscribers of each subscription
	scheduledNumbers map[int64]bool      // the numbers of the scheduled messages so far
	periodicIDs      map[string]bool     // the ids of the periodic jobs so far
}

// readExport validates all lines of an export from its beginning, and passes them to a sink. An
// error in the input includes the line number.
func (in *Inbox) readExport(ctx context.Context, source io.ReadSeeker, to importSink) error {
	if _, err := source.Seek(0, io.SeekStart); err != nil {
		return unreadable(err)
	}
	p := &exportParser{in: in, sink: to, subscribers: map[string][]string{}, scheduledNumbers: map[int64]bool{}, periodicIDs: map[string]bool{}}
	scanner := bufio.NewScanner(source)
	scanner.Buffer(make([]byte, 0, 64<<10), maxLine)
	var number int64
	for scanner.Scan() && scanner.Err() == nil { // a failed read leaves half a line
		number++
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err := p.readLine(ctx, scanner.Bytes()); err != nil {
			return atLine(number, err)
		}
	}

	switch err := scanner.Err(); {
	case errors.Is(err, bufio.ErrTooLong):
		return atLine(number+1, malformed("it is longer than %d bytes", maxLine))
	case err != nil:
		return unreadable(err)
	case p.lines == 0:
		return notExport("there is nothing")
	case !p.ended:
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

// readLine processes one line of the input. It skips byte order marks and blank lines, which an
// editor may have added (IN-1).
func (p *exportParser) readLine(ctx context.Context, text []byte) error {
	text = domain.TrimBOM(text)
	if len(bytes.TrimSpace(text)) == 0 {
		p.blankBytes += len(text) + 1
		if p.blankBytes > maxBlank {
			return malformed("there are more than %d bytes of blank lines", maxBlank)
		}
		return nil
	}
	if err := cmp.Or(domain.CheckEncoding("it", text), domain.CheckUTF8("it", text)); err != nil {
		return err
	}
	err := p.parseLine(ctx, text)
	p.lines++
	p.blankBytes = 0
	return err
}

// parseLine checks that a line's type may come at this point, and calls the parser for that type.
func (p *exportParser) parseLine(ctx context.Context, text []byte) error {
	var kind struct{ Type string }
	types := [...]string{typeHeader, typeSubscription, typeLimit, typeItem, typeDedupe, typeScheduled, typePeriodic, typeEnd}
	if err := json.Unmarshal(text, &kind); err != nil {
		if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
			return notExport(fmt.Sprintf("it is not a JSON object: at byte %d: %v", syntax.Offset, err))
		}
		return notExport("it is not a JSON object")
	}

	rank := slices.Index(types[:], kind.Type)
	secondHeader := rank == 0 && p.lines > 0
	switch {
	case p.lines == 0 && rank != 0:
		return notExport("it is not the header of an export")
	case rank < 0:
		return notExport(fmt.Sprintf("there is no type %q", domain.Shorten(kind.Type)))
	case rank < p.lastRank || secondHeader || p.ended:
		return malformed("a line of type %s cannot come here", kind.Type)
	}
	p.lastRank = rank

	switch kind.Type {
	case typeHeader:
		return p.parseHeader(text)
	case typeSubscription:
		return p.parseSubscription(text)
	case typeLimit:
		return p.parseLimit(text)
	case typeItem:
		return p.parseItem(ctx, text)
	case typeDedupe:
		return p.parseDedupe(text)
	case typeScheduled:
		return p.parseScheduled(text)
	case typePeriodic:
		return p.parsePeriodic(text)
	}
	return p.parseEnd(text)
}

// decodeStrict parses one JSON object into line, and rejects unknown fields.
func decodeStrict(text []byte, line any) error {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(line); err != nil {
		return malformed("%v", err)
	}
	return nil
}

func (p *exportParser) parseHeader(text []byte) error {
	var line headerLine
	if err := json.Unmarshal(text, &line); err != nil || line.Format != formatName {
		return notExport("it is not the header of an export")
	}
	if line.Version < plainVersion || line.Version > latestVersion {
		return &domain.Error{
			Code: domain.Newer, Remedy: "install a newer tundish",
			Text: fmt.Sprintf("the export has version %d, and this tundish knows %d", line.Version, latestVersion),
		}
	}

	if err := decodeStrict(text, &line); err != nil {
		return err
	}
	if !inRange(line.LastItem, line.LastPull, line.LastScheduled) {
		return malformed("a number is out of range")
	}

	p.maxItemID, p.version = line.LastItem, line.Version
	return p.sink.header(line)
}

func (p *exportParser) parseEnd(text []byte) error {
	var line endLine
	if err := decodeStrict(text, &line); err != nil {
		return err
	}
	if line.Lines != p.lines {
		return malformed("it says that %d lines came before, but there were %d", line.Lines, p.lines)
	}
	p.ended = true
	return nil
}

// maxNumber is the highest id or counter that an import accepts. It leaves enough higher ids for
// the items that are published afterward.
const maxNumber = 1 << 62

// inRange reports whether all numbers are between 0 and maxNumber.
func inRange(numbers ...int64) bool {
	return !slices.ContainsFunc(numbers, func(n int64) bool { return n < 0 || n > maxNumber })
}
