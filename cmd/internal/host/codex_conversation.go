package host

import (
	"encoding/json"
	"io/fs"
	"os"
	"strings"
)

const codexStateVariable = "CODEX_HOME"

// watchCodexConversations reads the id that codex exec prints first, as text or as JSON. The conversation must also
// have been saved, which it is not under --ephemeral.
func watchCodexConversations(run HeadlessRun) conversationFinder {
	return func(firstLines []string) (ids []string) {
		for _, line := range firstLines {
			id := codexThreadIn(line)
			if !isUUID(id) || strings.Contains(run.Input, id) { // Codex prints its input too
				continue
			}
			if saved, _ := fs.Glob(os.DirFS(run.stateFolder(codexStateVariable, ".codex")), "sessions/*/*/*/*"+id+"*"); saved != nil {
				ids = append(ids, id)
			}
		}
		return ids
	}
}

func codexThreadIn(line string) string {
	if id, found := strings.CutPrefix(line, "session id: "); found {
		return id
	}
	var event struct {
		Type   string `json:"type"`
		Thread string `json:"thread_id"`
	}
	if json.Unmarshal([]byte(line), &event) != nil || event.Type != "thread.started" {
		return ""
	}
	return event.Thread
}
