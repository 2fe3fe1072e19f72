package host

import (
	"bytes"
	"encoding/json"
	"os"
	"time"
)

// These limit the search for a conversation's successor, which Claude Code logs just before it starts that. A wake-up
// that was queued meanwhile may follow in the transcript.
const (
	continuationTime      = 10 * time.Minute
	continuationTailBytes = 64 << 10
)

// claudeContinuesIn implements Sessions.ContinuesIn. The left arrow and /background move a conversation to a process
// in the background, under a new id. Its hooks look like those of a copy that /fork has made.
func claudeContinuesIn(transcript, conversation string) bool {
	if info, err := os.Stat(transcript); err != nil || time.Since(info.ModTime()).Abs() > continuationTime {
		return false
	}

	text, _ := transcriptTail(transcript, continuationTailBytes)
	for line := range bytes.Lines(text) {
		var entry struct{ Type, ContinuedInSessionID string }
		if !bytes.Contains(line, []byte(`"continued-in"`)) || json.Unmarshal(line, &entry) != nil {
			continue
		}
		if entry.Type == "continued-in" && entry.ContinuedInSessionID == conversation {
			return true
		}
	}
	return false
}

// claudeInBackground implements Sessions.InBackground.
func claudeInBackground(getenv func(string) string) bool {
	return getenv("CLAUDE_CODE_ENTRYPOINT") == "cli" && getenv("CLAUDE_CODE_SESSION_ATTENDED") == "0"
}
