package host

import (
	"bytes"
	"encoding/json"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
)

// This file says what the hooks and the transcript of Claude Code prove.
//
// Each hook of a turn has the same prompt_id. So has the hook of a prompt that is typed during the turn, although that
// prompt is only queued, and may be taken back. No hook runs after Esc, or after another hook has refused the prompt.
//
// The transcript is a tree, in which each entry names its parent. A prompt that is taken back stays there, together with
// the text of its hooks, but the next prompt begins another branch. So only a descendant shows that a text was kept.

// claudeEntry is a line of Claude Code's transcript.
type claudeEntry struct {
	Type, Subtype    string
	UUID, ParentUUID string
	IsSidechain      bool
	Attachment       struct{ Type string }
	Message          struct{ Model string }
	CompactMetadata  struct{ PreservedMessages struct{ UUIDs []string } }
}

// claudeOwnModel is the model of the answers that Claude Code writes itself, such as the report of an error.
const claudeOwnModel = "<synthetic>"

// claudeInterruption begins the message with which Claude Code tells its model of Esc.
const claudeInterruption = `"text":"[Request interrupted by user`

// isBookkeeping reports whether the entry may quote a text that the conversation does not have.
func (e claudeEntry) isBookkeeping() bool {
	isFailedHook := slices.Contains([]string{"hook_cancelled", "hook_non_blocking_error", "hook_error_during_execution"}, e.Attachment.Type)
	return isFailedHook || e.IsSidechain || e.Type == "queue-operation" || e.Type == "api-request-blob"
}

// endsTurn reports whether the entry follows the last answer of a turn. A forked skill ends as a local command.
func (e claudeEntry) endsTurn() bool {
	return e.Type == "system" && slices.Contains([]string{"stop_hook_summary", "turn_duration", "local_command"}, e.Subtype)
}

// readClaudeEvidence implements Host.readEvidence.
func readClaudeEvidence(lines transcriptLines) (evidence receipts.Evidence) {
	var copies []string         // the entries that have the text
	branch := map[string]bool{} // those, and their descendants
	for line, hasText := range lines {
		isInterruption := bytes.Contains(line, []byte(claudeInterruption))
		mayMatter := hasText || len(branch) > 0 || isInterruption || bytes.Contains(line, []byte(`"subtype"`))
		if !mayMatter {
			continue
		}
		var entry claudeEntry
		_ = json.Unmarshal(line, &entry) // a line of another format can still have the text
		hasText = hasText && !entry.isBookkeeping()
		evidence.IsFound = evidence.IsFound || hasText
		if entry.UUID == "" || entry.IsSidechain {
			continue
		}

		if isInterruption = isInterruption && entry.Type == "user"; isInterruption || entry.endsTurn() {
			evidence.HasEnded = true
			evidence.WasInterrupted = isInterruption || evidence.WasInterrupted && entry.Subtype != "stop_hook_summary"
		}

		descends := branch[entry.ParentUUID]
		if entry.Subtype == "compact_boundary" && len(copies) > 0 {
			preserved := entry.CompactMetadata.PreservedMessages.UUIDs
			descends = slices.ContainsFunc(copies, func(id string) bool { return slices.Contains(preserved, id) })
			evidence.IsKept = descends
			evidence.IsSummarized = !descends
		}
		if hasText {
			copies = append(copies, entry.UUID)
		}
		if evidence.IsLast = hasText || descends; evidence.IsLast {
			branch[entry.UUID] = true
		}

		isMessage := entry.Type == "user" || entry.Type == "assistant"
		evidence.IsKept = evidence.IsKept || descends && (isMessage || entry.endsTurn())
		evidence.IsAnswered = descends && entry.Type == "assistant" && entry.Message.Model != claudeOwnModel
		if evidence.IsAnswered || evidence.IsSummarized {
			break
		}
	}
	return evidence
}
