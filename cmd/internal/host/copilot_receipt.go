package host

import (
	"encoding/json"
	"path/filepath"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
)

// This file says what the hooks and the transcript of GitHub Copilot CLI prove.
//
// The hooks name no turn, but userPromptSubmitted runs when a prompt or a continuation is taken up. agentStop does not
// run after Esc, a refusal or an error. If two hooks print at one event, the later one's output may replace the other's.
//
// The transcript is written late. It logs the output of each hook, whether that is used or not, so only a message or the
// result of a tool shows that a text was kept. A prompt that is taken back is removed from the file.

// copilotTranscript implements Sessions.Transcript.
func copilotTranscript(home string, getenv func(string) string, conversation string) string {
	if !isUUID(conversation) {
		return ""
	}
	folder := getenv("COPILOT_HOME")
	if !filepath.IsAbs(folder) {
		folder = filepath.Join(home, ".copilot")
	}
	return filepath.Join(folder, "session-state", conversation, "events.jsonl")
}

// readCopilotEvidence implements Host.readEvidence.
func readCopilotEvidence(lines transcriptLines) (evidence receipts.Evidence) {
	for line, hasText := range lines {
		var entry struct {
			Type string
			Data struct{ HookType string }
		}
		_ = json.Unmarshal(line, &entry) // a line of another format can still have the text

		isOfStart := entry.Data.HookType == "sessionStart" // no other line has that hook's text
		switch {
		case entry.Type == "abort", entry.Data.HookType == "agentStop":
			evidence.HasEnded = true
			evidence.WasInterrupted = entry.Type == "abort"
		case entry.Type == "assistant.message" && evidence.IsKept:
			evidence.IsAnswered = true
			return evidence
		case !hasText:
		case entry.Type == "user.message", entry.Type == "tool.execution_complete", isOfStart:
			evidence.IsFound = true
			evidence.IsKept = true
		case entry.Data.HookType == "":
			evidence.IsFound = true
		}
	}
	return evidence
}

// classifyCopilotLine implements Host.classifyLine.
func classifyCopilotLine(line []byte) lineKind {
	var entry struct{ Type string }
	_ = json.Unmarshal(line, &entry) // a line of another format leaves it empty

	if entry.Type == "user.message" || entry.Type == "assistant.message" {
		return messageLine
	}
	switch subject, _, _ := strings.Cut(entry.Type, "."); subject {
	case "session", "hook", "system", "abort":
		return metadataLine
	}
	return unknownLine
}
