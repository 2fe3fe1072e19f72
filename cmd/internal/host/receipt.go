package host

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"iter"
	"os"

	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
)

// These limit how much of a transcript is read for one delivery. Together they are 1 MiB (RCPT-6.2).
const (
	greetingSearchBytes = 128 << 10
	mailSearchBytes     = 1<<20 - greetingSearchBytes
)

// transcriptLines yields each line of a transcript, and whether it has the text that is sought.
type transcriptLines = iter.Seq2[[]byte, bool]

// GivesReceipts reports whether the host's hooks and transcript show if its conversation has some mail.
func (h Host) GivesReceipts() bool { return h.readEvidence != nil }

// TranscriptEnd returns the offset after which a host will log the output of a hook that still runs.
func TranscriptEnd(transcript string) int64 {
	if info, err := os.Stat(transcript); err == nil {
		return info.Size()
	}
	return 0
}

// Examine returns what a transcript says about a printed text. It stops at the model's answer. Only a transcript that has
// the session's greeting can prove mail absent, because the host may not log the output of hooks at all (RCPT-2.2).
func (h Host) Examine(printed receipts.Printing) receipts.Evidence {
	file, info := openTranscript(printed.Transcript)
	if file == nil {
		return receipts.Evidence{}
	}
	defer file.Close()
	if !h.GivesReceipts() || info.Size() < printed.Offset {
		return receipts.Evidence{}
	}

	mail := search{file: file, offset: printed.Offset, limit: mailSearchBytes, hasText: printed.Matcher()}
	evidence := h.readEvidence(mail.lines)
	evidence.ChangedAt = info.ModTime()
	evidence.End = mail.offset
	evidence.IsWhole = info.Size()-printed.Offset <= mailSearchBytes && mail.err == nil

	isUnderstood := evidence.IsKept || evidence.IsRolledBack || evidence.IsSummarized
	evidence.HasUnknownFormat = !isUnderstood && h.recognizesNoMessage(file, printed.GreetingAt)

	isMissing := evidence.IsWhole && !evidence.IsFound && !evidence.HasUnknownFormat
	if isMissing && printed.GreetingAt != receipts.NoGreeting {
		greeting := search{file: file, offset: printed.GreetingAt, limit: greetingSearchBytes, hasText: receipts.FingerprintOf(greetingWords).Matcher()}
		evidence.IsAbsent = greeting.isFound()
	}
	return evidence
}

// lineKind is what a line says about the format of its transcript.
type lineKind uint8

const (
	unknownLine  lineKind = iota
	metadataLine          // it proves nothing, because a new transcript may have only such lines
	messageLine           // it is a part of the conversation, in the known format
)

// HasUnknownFormat reports whether a session's transcript is in a format that tundish cannot read (RCPT-6.3). That is false
// for one that is missing, empty or has only metadata. greetingAt is as in [receipts.Printing].
func (h Host) HasUnknownFormat(transcript string, greetingAt int64) bool {
	file, _ := openTranscript(transcript)
	if file == nil {
		return false
	}
	defer file.Close()
	return h.GivesReceipts() && h.recognizesNoMessage(file, greetingAt)
}

// recognizesNoMessage does the work of HasUnknownFormat. It begins at the greeting, because an older version of the host may
// have written what precedes that.
func (h Host) recognizesNoMessage(file *os.File, greetingAt int64) bool {
	sample := search{file: file, offset: max(greetingAt, 0), limit: greetingSearchBytes, hasText: func([]byte) bool { return false }}
	hasUnknownLine := false
	for line := range sample.lines {
		kind := h.classifyLine(line)
		if kind == messageLine {
			return false
		}

		isComplete := bytes.HasSuffix(line, []byte("\n")) && len(bytes.TrimSpace(line)) > 0
		if kind == unknownLine && isComplete {
			hasUnknownLine = true
		}
	}
	return hasUnknownLine
}

// search reads the lines of a transcript from an offset on. It knows no format.
type search struct {
	file    *os.File
	offset  int64 // moves past each whole line
	limit   int64 // in bytes
	hasText func(line []byte) bool
	err     error
}

// lines implements transcriptLines.
func (s *search) lines(yield func(line []byte, hasText bool) bool) {
	reader := bufio.NewReader(io.NewSectionReader(s.file, s.offset, s.limit))
	for {
		line, err := reader.ReadBytes('\n')
		if err == nil {
			s.offset += int64(len(line))
		} else if !errors.Is(err, io.EOF) {
			s.err = err
		}

		if len(line) == 0 || !yield(line, s.hasText(line)) || err != nil {
			return
		}
	}
}

func (s *search) isFound() bool {
	for _, hasText := range s.lines {
		if hasText {
			return true
		}
	}
	return false
}
