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
// The transcript only grows, and is up to date at each hook. A rollback adds a line that names the removed messages.

// geminiEntry is a line of Gemini CLI's transcript.
type geminiEntry struct {
	ID, Type string
	Patch    *struct{ RemoveIDs []string } `json:"$patch"`
}

// readGeminiEvidence implements Host.readEvidence. It reads on after an answer, because that may be rolled back too.
func readGeminiEvidence(lines transcriptLines) (evidence receipts.Evidence) {
	message := "" // the id of the message that has the text
	for line, hasText := range lines {
		var entry geminiEntry
		_ = json.Unmarshal(line, &entry) // a line of another format can still have the text

		switch {
		case entry.Patch != nil:
			if evidence.IsKept && slices.Contains(entry.Patch.RemoveIDs, message) {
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
