package host

import (
	"encoding/json"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
)

// This file says what the hooks and the transcript of Gemini CLI prove.
//
// The hooks name no turn, but BeforeAgent runs at the start of each, and of each continuation. AfterAgent does not run
// after Esc or a refusal. AfterTool proves nothing: it also runs for a tool that the user has cancelled, and Esc rolls
// back the whole turn, with the calls of its tools.
//
// The transcript only grows, and is up to date at each hook. A rollback adds a line that names the removed messages, or
// only the first of them.

// geminiEntry is a line of Gemini CLI's transcript.
type geminiEntry struct {
	ID, Type string
	Patch    *struct{ RemoveIDs []string } `json:"$patch"`
	RewindTo string                        `json:"$rewindTo"`
}

// removes reports whether a rollback removes a message. later has the ids of those that follow it. A rewind to any other
// id does, because the search may have begun after that one.
func (e geminiEntry) removes(message string, later map[string]bool) bool {
	if e.Patch != nil {
		return slices.Contains(e.Patch.RemoveIDs, message)
	}
	return e.RewindTo == message || !later[e.RewindTo]
}

// readGeminiEvidence implements Host.readEvidence. It reads on after an answer, because that may be rolled back too.
func readGeminiEvidence(lines transcriptLines) (evidence receipts.Evidence) {
	message := "" // the id of the message that has the text
	later := map[string]bool{}
	for line, hasText := range lines {
		var entry geminiEntry
		_ = json.Unmarshal(line, &entry) // a line of another format can still have the text

		if _, isUpdate := later[entry.ID]; !isUpdate {
			later[entry.ID] = evidence.IsKept
		}

		switch {
		case entry.Patch != nil, entry.RewindTo != "":
			if evidence.IsKept && entry.removes(message, later) {
				evidence = receipts.Evidence{IsRolledBack: evidence.IsAnswered, HasEnded: true, WasInterrupted: true}
			}
		case entry.Type == "gemini":
			evidence.IsAnswered = evidence.IsKept
			evidence.HasEnded = true // once the hooks say so, since the transcript does not lag
		case entry.Type == "user" && hasText:
			message = entry.ID
			evidence.IsFound = true
			evidence.IsKept = true
		case entry.Type != "warning" && hasText: // a continuation is shown as a warning, even if it is then refused
			evidence.IsFound = true
		}
	}
	return evidence
}

// classifyGeminiLine implements Host.classifyLine.
func classifyGeminiLine(line []byte) lineKind {
	var entry struct {
		geminiEntry
		StartTime string
		Set       json.RawMessage `json:"$set"`
	}
	_ = json.Unmarshal(line, &entry) // a line of another format leaves it empty

	isUpdate := entry.Set != nil || entry.Patch != nil || entry.RewindTo != ""
	switch {
	case entry.ID != "" && (entry.Type == "user" || entry.Type == "gemini"):
		return messageLine
	case entry.StartTime != "", isUpdate, slices.Contains([]string{"info", "warning", "error"}, entry.Type):
		return metadataLine
	}
	return unknownLine
}
