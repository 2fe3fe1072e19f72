package records

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/internal/lib/filelock"
)

// StartLog is the path of the standard error of a background process. Its first line counts the starts
// in a row, and its time is about that of the last one. None of its methods takes the store's lock,
// which a stuck process may hold.
type StartLog string

// startsLine has a fixed length, so that it can be overwritten while the process appends.
const startsLine = "starts in a row: %4d\n"

// maxLogBytes is how much of a log is read.
const maxLogBytes = 4 << 10

// Read returns what the log says.
func (l StartLog) Read() session.Starts {
	file, err := os.Open(string(l))
	if err != nil {
		return session.Starts{}
	}
	defer file.Close()
	return readStarts(file)
}

func readStarts(file *os.File) (starts session.Starts) {
	if info, err := file.Stat(); err == nil {
		starts.Since = time.Since(info.ModTime()).Abs()
	}
	text, _ := io.ReadAll(io.LimitReader(file, maxLogBytes)) // after an error, the part that was read is used
	first, rest, _ := strings.Cut(string(text), "\n")
	if _, err := fmt.Sscanf(first+"\n", startsLine, &starts.Count); err == nil {
		starts.IsStarted = true
		first, _, _ = strings.Cut(rest, "\n")
	}
	starts.LastWords = strings.TrimPrefix(first, "tundish: ")
	return starts
}

// Claim asks [session.Starts.Next] whether the caller may start the process now. If so, it empties the
// log, and returns it for the new process, with what it said before. Otherwise the file is nil. Of
// several callers at the same time, only one gets it.
func (l StartLog) Claim(byPrompt bool) (_ *os.File, before session.Starts, err error) {
	_ = os.MkdirAll(filepath.Dir(string(l)), 0o700) // without it the next step fails
	file, err := l.open(os.O_RDWR | os.O_CREATE)
	if err != nil {
		return nil, before, err
	}
	defer file.Close()
	if locked, err := filelock.Lock(file); !locked {
		return nil, before, err
	}

	before = readStarts(file)
	count, ok := before.Next(byPrompt)
	if !ok {
		return nil, before, nil
	}

	line := fmt.Appendf(nil, startsLine, min(count, 9999))
	_, _ = file.WriteAt(line, 0) // a full disk is no reason to start nothing
	_ = file.Truncate(int64(len(line)))
	log, err := l.open(os.O_WRONLY | os.O_APPEND)
	return log, before, err
}

// open opens the log so that it can be removed while it is open. On Windows, only os.Root does that.
func (l StartLog) open(flags int) (*os.File, error) {
	root, err := os.OpenRoot(filepath.Dir(string(l)))
	if err != nil {
		return nil, err
	}
	defer root.Close()
	return root.OpenFile(filepath.Base(string(l)), flags, 0o600)
}

// Settle ends the count of starts, because the process works.
func (l StartLog) Settle() {
	if l.Read().Count == 0 {
		return
	}
	if file, err := l.open(os.O_WRONLY); err == nil {
		_, _ = fmt.Fprintf(file, startsLine, 0) // on failure, the next beat does it
		_ = file.Close()
	}
}

// Say replaces the last words.
func (l StartLog) Say(words string) error { return l.rewrite(l.Read(), words) }

// End records that the process ends on purpose, so that the next one starts without delay. words stay
// in the log.
func (l StartLog) End(words string) error { return l.rewrite(session.Starts{}, words) }

func (l StartLog) rewrite(starts session.Starts, words string) error {
	if starts.IsStarted {
		words = fmt.Sprintf(startsLine, starts.Count) + words
	}
	if words == "" {
		return os.RemoveAll(string(l))
	}
	file, err := l.open(os.O_WRONLY | os.O_CREATE)
	if err != nil {
		return err
	}
	_, err = file.WriteString(words)
	return errors.Join(err, file.Truncate(int64(len(words))), file.Close())
}
