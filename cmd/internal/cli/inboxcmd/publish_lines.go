package inboxcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/internal/lib/stdio"
	"github.com/tundish-go/tundish/ports"
	"github.com/tundish-go/tundish/ports/storage"
)

// The most lines and bytes that publish --lines stores in one commit (PUB-3).
const (
	batchLines = 500
	batchBytes = app.MaxPayloadBytes
)

// lineBatch holds the lines that wait for the next commit, and counts the outcomes of all earlier
// lines.
type lineBatch struct {
	format lineFormat

	drafts  []app.Draft
	numbers []int64 // of the drafts' lines
	bytes   int
	losses  lineLosses

	stored, refused, duplicates int64
	preamble                    []refusedLine // refused lines that are not reported yet; see maxPreamble
}

// refusedLine is a line that is not stored, and the reason.
type refusedLine struct {
	number int64
	err    error
}

// maxPreamble is how many lines of prose may precede the first JSON document without counting as
// errors. Older versions of gh webhook forward print such lines.
const maxPreamble = 5

// publishLines publishes each line of standard input as an item (PUB-3).
func publishLines(ctx context.Context, env *cli.Env, s *service.Service, message app.Message, isRaw bool) error {
	what := "JSON document"
	if isRaw {
		what = "text"
	}
	env.NoteTyping("waiting for one " + what + " a line from the terminal; end them with Ctrl-D")
	defer env.ClearProgress()

	source := &stdio.LineReader{File: env.Stdin, MaxBytes: app.MaxPayloadBytes, SplitsAtCR: isRaw}
	batch := lineBatch{format: lineFormat{isRaw: isRaw}}
	batch.losses.watch(env)
	defer batch.losses.report(ctx, env, s, message)

	for {
		var until time.Time // block for the first line of a batch, and then take only lines that are already there
		if len(batch.drafts) > 0 {
			until = time.Now()
		}
		line, err := source.Next(until)
		if err == nil {
			err = addLine(ctx, env, s, message, &batch, line, source.Number)
		}

		ended, noLineYet := errors.Is(err, io.EOF), errors.Is(err, os.ErrDeadlineExceeded)
		if err != nil && !ended && !noLineYet {
			return batch.withStoredCount(err)
		}

		if ended || noLineYet || batch.isFull() {
			if err := commitLines(ctx, env, s, message.Queue, &batch); err != nil {
				return batch.withStoredCount(err)
			}
		}
		if ended {
			reportEnd(env, &batch)
			return batch.finalError()
		}
	}
}

// total returns how many lines have an outcome so far.
func (b *lineBatch) total() int64 { return b.stored + b.refused + b.duplicates }

// isAtStart reports whether there have been only blank lines and a preamble so far.
func (b *lineBatch) isAtStart() bool { return b.total() == 0 && len(b.drafts) == 0 }

func (b *lineBatch) isFull() bool { return len(b.drafts) >= batchLines || b.bytes >= batchBytes }

// addLine adds a valid line to the batch, and reports an invalid one. It returns an error only if
// no further line could be stored either: the input has the wrong format, an expression does not
// compile, or the failure is unrelated to the line.
func addLine(ctx context.Context, env *cli.Env, s *service.Service, message app.Message, b *lineBatch, line stdio.Line, number int64) error {
	if b.isAtStart() {
		if err := b.format.checkStart(line.Text); err != nil {
			return newRefusedInputError(err)
		}
	}
	if line.Long {
		return refuseLine(env, b, refusedLine{number, tooLongError("the line", 0)}, nil)
	}

	payload, err := b.format.payloadOf(line.Text)
	if err != nil {
		return refuseLine(env, b, refusedLine{number, err}, nil)
	}
	if payload == nil {
		return nil
	}

	message.Payload = payload
	draft, err := s.Inbox.Prepare(ctx, message)
	if err != nil {
		return refuseLine(env, b, refusedLine{number, err}, payload)
	}

	if n := len(b.preamble); n > 0 {
		b.preamble = nil
		env.Note("skipped %s before the first JSON document", humanize.Count(int64(n), "line"))
	}
	env.Notes(s.PayloadNotes(message))
	b.drafts, b.numbers, b.bytes = append(b.drafts, draft), append(b.numbers, number), b.bytes+len(payload)
	return nil
}

// refuseLine records a line that cannot be stored, and reports it unless it may be part of a
// preamble. If the error is not the line's fault, refuseLine returns it.
func refuseLine(env *cli.Env, b *lineBatch, line refusedLine, text []byte) error {
	var uncompiled *ports.CompileError
	switch domain.CodeOf(line.err) {
	case domain.Payload, domain.Expression, domain.Invalid:
		if errors.As(line.err, &uncompiled) {
			return line.err
		}
	default:
		return line.err
	}
	b.preamble = append(b.preamble, line)
	if !b.isAtStart() || !isProse(text) || len(b.preamble) > maxPreamble {
		reportRefused(env, b)
	}
	return nil
}

// reportRefused prints and counts the refused lines that have been held back.
func reportRefused(env *cli.Env, b *lineBatch) {
	for _, line := range b.preamble {
		b.refused++
		env.ClearProgress()
		env.Note("line %d: %v", line.number, line.err)
	}
	b.preamble = nil
}

// reportEnd prints the notes that are due at the end of the input.
func reportEnd(env *cli.Env, b *lineBatch) {
	reportRefused(env, b)
	switch {
	case b.duplicates > 0:
		env.Note("%d of %d lines were published before", b.duplicates, b.total())
	case b.total() == 0 && b.format.isRaw:
		env.Note("standard input held no text, so nothing was stored")
	}
}

// commitLines stores the batch and then prints the ids.
func commitLines(ctx context.Context, env *cli.Env, s *service.Service, queue string, b *lineBatch) error {
	if len(b.drafts) == 0 {
		return nil
	}

	first, last := b.numbers[0], b.numbers[len(b.numbers)-1]
	done, err := s.PublishStreamBatch(ctx, queue, b.drafts)
	if err != nil {
		outcome := "are not stored"
		if errors.Is(err, storage.ErrUnknown) {
			outcome = "may be stored"
		}
		return &domain.Error{Code: domain.CodeOf(err), Text: fmt.Sprintf("lines %d to %d %s", first, last, outcome), Err: err}
	}

	env.ClearProgress()
	for i, item := range done {
		b.losses.record(b.numbers[i], item)
		if item.Duplicate {
			b.duplicates++
		} else {
			b.stored++
		}
		if item.ID == 0 {
			env.Print("scheduled %d\n", item.Scheduled)
		} else {
			env.Print("%d\n", item.ID)
		}
	}

	stored := fmt.Sprintf("lines %d to %d are stored under ids %d to %d", first, last, done[0].ID, done[len(done)-1].ID)
	if err := env.FlushStored(stored, "publish"); err != nil {
		return err
	}

	env.Progress("%d stored, %d refused", b.stored, b.refused)
	b.drafts, b.numbers, b.bytes = b.drafts[:0], b.numbers[:0], 0
	return nil
}

// withStoredCount adds to an error how many items were stored before it.
func (b *lineBatch) withStoredCount(err error) error {
	if b.stored == 0 {
		return err
	}
	return &domain.Error{Code: domain.CodeOf(err), Text: fmt.Sprintf("stopped after %d stored items", b.stored), Err: err}
}

// finalError returns the command's error at the end of the input, or nil if no line was refused.
func (b *lineBatch) finalError() error {
	if b.refused == 0 {
		return nil
	}
	accepted := b.stored + b.duplicates
	remedy := fmt.Sprintf("the other %d are stored", accepted)
	switch {
	case accepted == 0 && b.format.isRaw:
		remedy = "nothing was stored"
	case accepted == 0:
		remedy = "with --lines, each line is a JSON document; " + b.format.hint()
	case b.refused > accepted && !b.format.isRaw: // a line of a text file may happen to be JSON, such as 404
		remedy += "; " + b.format.hint()
	}
	return &domain.Error{Code: domain.Payload, Text: fmt.Sprintf("%d of %d lines were refused", b.refused, b.total()), Remedy: remedy}
}
