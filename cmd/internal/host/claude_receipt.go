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
func readClaudeEvidence(lines transcriptLines) receipts.Evidence {
	tree := claudeTree{branch: map[string]bool{}}
	for line, hasText := range lines {
		isInterruption := bytes.Contains(line, []byte(claudeInterruption))
		mayEndTurn := isInterruption || bytes.Contains(line, []byte(`"subtype"`))
		if !hasText && len(tree.branch) == 0 && !mayEndTurn {
			continue // decoding a line takes much longer than searching it
		}

		var entry claudeEntry
		_ = json.Unmarshal(line, &entry) // a line of another format can still have the text
		hasText = hasText && !entry.isBookkeeping()
		tree.IsFound = tree.IsFound || hasText
		if entry.UUID == "" || entry.IsSidechain {
			continue
		}

		tree.noteEndOfTurn(entry, isInterruption && entry.Type == "user")
		tree.add(entry, hasText)
		if tree.IsAnswered || tree.IsSummarized {
			break
		}
	}
	return tree.Evidence
}

// claudeTree follows a text through the entries of a transcript.
type claudeTree struct {
	receipts.Evidence
	copies []string        // the ids of the entries that have the text
	branch map[string]bool // those, and their descendants
}

// noteEndOfTurn updates HasEnded and WasInterrupted. Of the ends of a turn, only the summary of its Stop hooks shows that
// it was not interrupted.
func (t *claudeTree) noteEndOfTurn(entry claudeEntry, isInterruption bool) {
	t.HasEnded = t.HasEnded || isInterruption || entry.endsTurn()
	if isInterruption || entry.Subtype == "stop_hook_summary" {
		t.WasInterrupted = isInterruption
	}
}

// add appends an entry. A compaction begins a new tree, and names the entries that it takes along.
func (t *claudeTree) add(entry claudeEntry, hasText bool) {
	descends := t.branch[entry.ParentUUID]
	if entry.Subtype == "compact_boundary" && len(t.copies) > 0 {
		preserved := entry.CompactMetadata.PreservedMessages.UUIDs
		descends = slices.ContainsFunc(t.copies, func(id string) bool { return slices.Contains(preserved, id) })
		t.IsKept = descends
		t.IsSummarized = !descends
	}

	if hasText {
		t.copies = append(t.copies, entry.UUID)
	}
	if t.IsOnLastBranch = hasText || descends; t.IsOnLastBranch {
		t.branch[entry.UUID] = true
	}

	isMessage := entry.Type == "user" || entry.Type == "assistant"
	t.IsKept = t.IsKept || descends && (isMessage || entry.endsTurn())
	t.IsAnswered = descends && entry.Type == "assistant" && entry.Message.Model != claudeOwnModel
}

// classifyClaudeLine implements Host.classifyLine.
func classifyClaudeLine(line []byte) lineKind {
	var entry struct {
		Type, UUID string
		ParentUUID json.RawMessage // null for the root
	}
	_ = json.Unmarshal(line, &entry) // a line of another format leaves it empty

	isMessage := slices.Contains([]string{"user", "assistant", "attachment", "system"}, entry.Type)
	isInTree := entry.UUID != "" && entry.ParentUUID != nil
	switch {
	case isMessage && isInTree:
		return messageLine
	case entry.Type != "" && !isMessage && !isInTree:
		return metadataLine
	}
	return unknownLine
}
