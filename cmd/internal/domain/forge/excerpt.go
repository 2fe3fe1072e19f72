package forge

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
)

// These markers are written into a log by the runner of GitHub Actions.
const (
	logStepMark  = "##[group]Run "
	logGroupMark = "##[group]"
	logGroupEnd  = "##[endgroup]"
	logErrorMark = "##[error]"
	logExit      = "Process completed with exit code "
)

// logLineBytes is how much of each line is read. It is generous because color codes can make up
// most of a line.
const logLineBytes = 4096

// ExcerptSince returns an excerpt of a GitHub Actions log: the most informative lines of the
// failing step, and that step's last lines (WATCH-7). start is the Unix second at which the failing
// step began, or 0 if that is unknown. Steps that began then or later are preferred, because an
// earlier step with errors may have been allowed to fail.
//
// The result has at most limit bytes of UTF-8, without timestamps, color codes and hidden
// characters. A line "[...]" marks a gap. The log is read to its end in constant memory. If reading
// fails, ExcerptSince returns the excerpt so far together with the error.
func ExcerptSince(log io.Reader, start int64, limit int) (string, error) {
	s := logScanner{start: start}
	lines := bufio.NewReaderSize(log, logLineBytes)
	for {
		line, err := readLogLine(lines) // the last line comes with an error, such as io.EOF
		stamp, text := splitLogLine(line)
		s.scan(stamp, text, hasRedColor(line))
		if err == nil {
			continue
		}
		if errors.Is(err, io.EOF) {
			err = nil
		}
		s.endStep("")
		return s.best.excerpt(limit), err
	}
}

// readLogLine returns the next line, cut to the size of r's buffer. It skips the rest of a longer
// line.
func readLogLine(r *bufio.Reader) (string, error) {
	// ReadSlice returns data along with its errors.
	part, err := r.ReadSlice('\n')
	line := string(part)
	for errors.Is(err, bufio.ErrBufferFull) {
		part, err = r.ReadSlice('\n')
		if bytes.ContainsRune(bytes.TrimRight(part, "\r\n"), '\r') { // a carriage return redraws the line, as progress bars do
			line = string(part)
		}
	}
	return line, err
}

// splitLogLine returns a line's timestamp, if it has one, and the text that a terminal would show
// for the rest.
func splitLogLine(line string) (stamp, text string) {
	text = strings.TrimRight(strings.TrimPrefix(line, "\ufeff"), "\r\n")
	if first, rest, _ := strings.Cut(text, " "); isTimestamp(first) {
		stamp, text = first, rest
	}
	if !domain.Plain(text) {
		text = strings.TrimRight(domain.StripANSI(text), " \r")
		text = strings.Map(func(r rune) rune {
			if domain.Hidden(r) {
				return -1
			}
			return r
		}, text[strings.LastIndexByte(text, '\r')+1:])
	}
	return stamp, strings.TrimRight(text, " \t")
}

// isTimestamp reports whether word has the shape of a UTC time in RFC 3339.
func isTimestamp(word string) bool {
	if len(word) < len("2006-01-02T15:04:05Z") {
		return false
	}
	return word[4] == '-' && word[10] == 'T' && strings.HasSuffix(word, "Z")
}

// logScanner divides a log into steps, and keeps the step that most likely failed the job.
type logScanner struct {
	start      int64   // when the failed step began, in Unix seconds; 0 if unknown
	step, best logStep // the step being read, and the likeliest culprit before it
	cleaningUp bool    // the runner's own cleanup steps have begun

	// A step opens with a header: a group titled "Run …" that echoes its script and settings. A
	// script can print a group with the same kind of title, so the scanner decides only at the end
	// of the group: it was a header if it echoed settings or was empty. The scanner then goes back
	// to beforeHeader, and ends that step.
	inRunGroup, sawSettings bool
	headerStamp             string
	beforeHeader            logStep
}

// scan processes one line of the log. red says that the line was printed in red.
func (s *logScanner) scan(stamp, text string, red bool) {
	text = withUsualMarker(text)
	switch {
	case strings.HasPrefix(text, logStepMark):
		s.inRunGroup = true
		s.sawSettings = false
		s.headerStamp = stamp
		s.beforeHeader = s.step
	case text == logGroupEnd:
		isEmptyGroup := s.step.count == s.beforeHeader.count
		looksLikeHeader := s.sawSettings || isEmptyGroup
		wasHeader := s.inRunGroup && looksLikeHeader
		if wasHeader {
			s.step = s.beforeHeader
			s.endStep(s.headerStamp)
		}
		s.inRunGroup = false
	case text == "Post job cleanup.", text == "Cleaning up orphan processes":
		s.endStep(stamp)
		s.cleaningUp = true
	case text != "" && !strings.HasPrefix(text, "##[debug]"):
		echoesSettings := strings.HasPrefix(text, "shell: ") || text == "with:" || text == "env:"
		s.sawSettings = s.sawSettings || echoesSettings
		s.step.add(strings.TrimPrefix(text, logGroupMark), stamp != "", red)
		if strings.HasPrefix(text, logErrorMark+logExit) {
			s.endStep(stamp)
			s.inRunGroup = false
		}
	}
}

// withUsualMarker rewrites a workflow command as the marker that it stands for. Some runners leave these
// commands in the log as a step has printed them.
func withUsualMarker(text string) string {
	if rest, isGroup := strings.CutPrefix(text, "::group::"); isGroup {
		return logGroupMark + rest
	}
	if rest, isError := strings.CutPrefix(text, "::error::"); isError {
		return logErrorMark + rest
	}
	if text == "::endgroup::" {
		return logGroupEnd
	}
	return text
}

// endStep ends the current step, and begins another at stamp. The ended step becomes s.best if it
// is more likely to have failed the job; in a tie, the earlier step stays. If no step shows an
// error, because the runner was lost or the log is incomplete, s.best is the last step that printed
// something.
func (s *logScanner) endStep(stamp string) {
	isFallback := s.best.suspicion() == 0 && s.step.count > 0 && !s.cleaningUp
	if s.step.suspicion() > s.best.suspicion() || isFallback {
		s.best = s.step
	}

	began, err := time.Parse(time.RFC3339, stamp)
	s.step = logStep{startsAtFailure: s.start != 0 && err == nil && began.Unix() >= s.start}
}
