package main_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/lib/filelock"
)

// These tests use the home folders of testdata/released/record-receipts.sh.

// loggedTurn runs the hooks of a turn that the user types, and logs it as Claude Code does. The prompt follows the
// transcript's entry parent, and the turn ends with the entry id.
func (h *oldHost) loggedTurn(id, parent string) (output string) {
	h.Helper()
	const conversation = "recorded"
	log := func(uuid string, entry map[string]any) {
		entry["uuid"], entry["parentUuid"] = uuid, parent
		line, err := json.Marshal(entry)
		if err != nil {
			h.Fatal(err)
		}
		h.sh(`printf '%s\n' "$2" >>"$1"`, h.transcript(conversation), string(line))
		parent = uuid
	}

	output = h.hook(conversation, "UserPromptSubmit", map[string]string{"prompt_id": id, "prompt": "Go on."})
	var printed struct {
		HookSpecificOutput struct{ AdditionalContext string }
	}
	_ = json.Unmarshal([]byte(output), &printed) // without mail, it prints nothing
	log(id+"-prompt", map[string]any{"type": "user"})
	log(id+"-context", map[string]any{"type": "attachment", "attachment": map[string]any{
		"type": "hook_additional_context", "content": []string{printed.HookSpecificOutput.AdditionalContext},
	}})
	log(id+"-call", map[string]any{"type": "assistant", "message": map[string]string{"model": "opus"}})

	output += h.hook(conversation, "PostToolBatch", map[string]string{"prompt_id": id})
	output += h.hook(conversation, "Stop", map[string]string{"prompt_id": id})
	log(id, map[string]any{"type": "system", "subtype": "stop_hook_summary"})
	return output
}

// In the first folder, only the next prompt shows that the mail was taken back. In the others, the release has
// already found that it is lost.
// Rules: STO-6.7
func TestUpgradeBringsLostMailOnce(t *testing.T) {
	for archive, lastKeptEntry := range map[string]string{
		"mail-unconfirmed.tar.gz": "rest",
		"mail-lost.tar.gz":        "summary",
		"mail-overtaken.tar.gz":   "summary",
	} {
		eachOldHost(t, recordedClaude, archive, func(h *oldHost) {
			h.repeats(h.loggedTurn("third", lastKeptEntry), "first saved message", "second saved message")
			h.repeats(h.loggedTurn("fourth", "third"))
		})
	}
}

// Rules: STO-6.7, WAKE-10.2
func TestUpgradeAsksToGoOnWithTheAnsweredMailOfAFailedTurn(t *testing.T) {
	eachOldHost(t, recordedClaude, "mail-answered-failed.tar.gz", func(h *oldHost) {
		output := h.loggedTurn("third", "error")
		h.repeats(output)
		if !strings.Contains(output, "was in a turn that an error has ended") {
			h.Errorf("the hooks do not ask the agent to go on:\n%s", output)
		}
		if output := h.loggedTurn("fourth", "third"); output != "" {
			h.Errorf("the next turn gets:\n%s", output)
		}
	})
}

// The release asked the agent to continue, and the user took that prompt back with Esc.
// Rules: STO-6.7, WAKE-10.2
func TestUpgradeDoesNotResumeWorkThatTheUserStopped(t *testing.T) {
	eachOldHost(t, recordedClaude, "mail-go-on.tar.gz", func(h *oldHost) {
		if output := h.loggedTurn("third", "error"); output != "" {
			h.Errorf("the next turn gets:\n%s", output)
		}
	})
}

// Rules: STO-6.7, MSG-5.11
func TestUpgradeRemindsAnAgentOfAWaitingSender(t *testing.T) {
	eachOldHost(t, recordedClaude, "mail-question.tar.gz", func(h *oldHost) {
		sendersLock, err := os.Open(h.path + recordedDatabase + "-wake/2.question")
		if err != nil {
			h.Fatal(err)
		}
		defer sendersLock.Close()
		filelock.Share(sendersLock)

		output := h.hook("recorded", "Stop", map[string]string{"prompt_id": "second"})

		h.repeats(output)
		if !strings.Contains(output, " reply 2 ") {
			h.Errorf("the hook does not ask for a reply:\n%s", output)
		}
	})
}
