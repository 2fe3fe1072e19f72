package host

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
)

// This file says what the hooks and the transcript of Codex prove.
//
// Each hook of a turn has the same turn_id. No hook runs after Esc. Codex discards the output of all hooks of an event
// if the user presses Esc while one of them runs, or if one of them halts the turn.
//
// The transcript has only what the conversation keeps, in its order. A rewind begins a new file.

// codexEntry is a line of Codex's transcript.
type codexEntry struct {
	Type     string
	Payload  struct{ Type, Role string }
	Metadata struct {
		IsSummary bool `json:"compaction_output"`
	}
}

// isAnswer reports whether the agent's model has spoken or called a tool. Reasoning alone has no effect yet.
func (e codexEntry) isAnswer() bool {
	isOutput := e.Payload.Role == "assistant" || strings.HasSuffix(e.Payload.Type, "_call")
	return e.Type == "response_item" && isOutput && !e.Metadata.IsSummary
}

// readCodexEvidence implements Host.readEvidence.
func readCodexEvidence(lines transcriptLines) (evidence receipts.Evidence) {
	for line, hasText := range lines {
		if isAborted := bytes.Contains(line, []byte(turnAborted)); isAborted || bytes.Contains(line, []byte(turnComplete)) {
			evidence.HasEnded = true
			evidence.WasInterrupted = isAborted
		}
		if evidence.IsFound = evidence.IsFound || hasText; !evidence.IsFound {
			continue
		}

		var entry codexEntry
		_ = json.Unmarshal(line, &entry) // a line of another format says nothing more
		switch {
		case entry.Type == "response_item" && hasText:
			evidence.IsKept = true
		case entry.Type == "compacted" && !hasText: // the line has all that stays
			evidence.IsKept = false
			evidence.IsSummarized = true
			return evidence
		case entry.isAnswer() && evidence.IsKept:
			evidence.IsAnswered = true
			return evidence
		}
	}
	return evidence
}

// classifyCodexLine implements Host.classifyLine.
func classifyCodexLine(line []byte) lineKind {
	var entry codexEntry
	_ = json.Unmarshal(line, &entry) // a line of another format leaves it empty

	switch {
	case entry.Type == "response_item" && entry.Payload.Type != "":
		return messageLine
	case entry.Type != "" && entry.Type != "response_item" && entry.Payload.Role == "":
		return metadataLine
	}
	return unknownLine
}
