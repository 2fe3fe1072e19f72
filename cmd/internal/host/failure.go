package host

import (
	"bytes"
	"io/fs"
	"os"
	"syscall"
	"time"
)

// failureTailBytes is how many bytes at the end of a transcript are searched for an error. It is
// large because Claude Code writes lines of 64 KB between two answers of the model.
const failureTailBytes = 512 << 10

// statusUnauthorized is the HTTP status of a refused login. It is defined here so that the program
// that hooks run need not link net/http.
const statusUnauthorized = 401

// Failure is an error of the model's API that has ended a turn. The zero value stands for none.
type Failure struct {
	At    time.Time
	Code  string    // the host's error code, such as server_error
	Login bool      // the API has refused the login
	Limit bool      // a usage limit is reached, or the credit is spent
	Reset time.Time // when the limit resets, possibly in the past; zero if unknown
}

// LastFailure returns the error that ended the last finished turn in a transcript. It returns the
// zero value if the turn ended otherwise, if the model has answered since, or if the transcript
// cannot be read or understood.
func (h Host) LastFailure(transcript string) Failure {
	if h.Sessions.Failure == nil {
		return Failure{}
	}
	text, changed := transcriptTail(transcript, failureTailBytes)
	return h.Sessions.Failure(bytes.Split(text, []byte("\n")), changed)
}

// lineTime returns the time of a transcript's line, or that of the file if the line has none.
func lineTime(timestamp string, changed time.Time) time.Time {
	if at, err := time.Parse(time.RFC3339, timestamp); err == nil {
		return at
	}
	return changed
}

// openTranscript opens a regular file. It returns nil if that fails.
func openTranscript(path string) (*os.File, fs.FileInfo) {
	file, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0) // a FIFO would block
	if err != nil {
		return nil, nil
	}
	info, err := file.Stat()
	if err != nil || !info.Mode().IsRegular() {
		_ = file.Close()
		return nil, nil
	}
	return file, info
}

// transcriptTail returns at most the last size bytes of a regular file, or nil if it cannot be read.
func transcriptTail(path string, size int64) (text []byte, changed time.Time) {
	file, info := openTranscript(path)
	if file == nil {
		return nil, changed
	}
	defer file.Close()

	text = make([]byte, min(size, info.Size()))
	if _, err := file.ReadAt(text, info.Size()-int64(len(text))); err != nil {
		return nil, changed
	}
	return text, info.ModTime()
}
