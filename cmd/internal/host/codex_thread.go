package host

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// ThreadKind says what a transcript of Codex is the log of.
type ThreadKind uint8

// The values of ThreadKind.
const (
	// MainThread is a conversation of the user's. So is a thread of an unknown kind, so that a new version of Codex
	// cannot stop all mail.
	MainThread ThreadKind = iota
	// UnattendedThread was started by the non-interactive command "codex exec".
	UnattendedThread
	// SideThread runs beside the session's conversation, as for /review or /btw, but its hooks look like those of a
	// conversation (SES-7.4).
	SideThread
)

// threadHeadBytes is how much of a transcript's first line is searched. The instructions for the model follow.
const threadHeadBytes = 4 << 10

// ThreadKindOf returns the kind of a thread, according to the first line of its transcript.
func ThreadKindOf(transcript string) ThreadKind {
	file, _ := openTranscript(transcript)
	if file == nil {
		return MainThread
	}
	defer file.Close()
	head := make([]byte, threadHeadBytes)
	n, _ := file.Read(head) // after an error, only the bytes that were read are searched
	first, _, _ := bytes.Cut(head[:n], []byte("\n"))

	has := func(member string) bool { return bytes.Contains(first, []byte(member)) }
	switch {
	case slices.ContainsFunc([]string{`"thread_source":"subagent"`, `"thread_source":"tui_side_chat"`}, has):
		return SideThread
	case has(`"source":"exec"`):
		return UnattendedThread
	}
	return MainThread
}

// codexIsSideThread implements Sessions.IsSideThread. Codex files each transcript under the local day of its start.
func codexIsSideThread(trace, thread string, opened time.Time) bool {
	end := strings.LastIndex(trace, "/sessions/")
	if end < 0 || !isUUID(thread) {
		return false
	}

	sessions := filepath.Join(trace[:end], "sessions")
	for _, day := range []time.Time{opened, opened.AddDate(0, 0, -1), opened.AddDate(0, 0, 1)} { // its time zone may differ
		found, _ := fs.Glob(os.DirFS(sessions), day.Format("2006/01/02")+"/*"+thread+".jsonl") // the pattern is valid
		if len(found) > 0 {
			return ThreadKindOf(filepath.Join(sessions, found[0])) == SideThread
		}
	}
	return false
}
