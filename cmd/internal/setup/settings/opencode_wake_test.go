//go:build unix

package settings

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// opencodeScreen plays opencode's terminal interface for the plugin that wakes. Its arguments are the session on the screen
// and one that is busy when first asked. It prints who gets the mail, with which agent, and whether it had to wait.
const opencodeScreen = `
import plugin from "./plugin.mjs"

const [shown, busy] = process.argv.slice(2)
const parents = { child: "main", grandchild: "child" }
const messages = { new: [], main: [{ role: "user", agent: "plan" }], long: [{ role: "assistant" }] }
const choices = { long: { agent: "plan", model: { providerID: "local", id: "large", variant: "high" } } }
let isWorking = true
const status = (id) => {
  if (id !== busy || !isWorking) return undefined
  isWorking = false
  return { type: "busy" }
}

let dispose
await plugin.tui({
  lifecycle: { onDispose: (handler) => (dispose = handler) },
  route: { current: shown === "home" ? { name: "home" } : { name: "session", params: { sessionID: shown } }, navigate() {} },
  state: { session: { status, messages: (id) => messages[id] ?? [{ role: "user", agent: "general" }] } },
  client: { session: {
    create: async () => ({ data: { id: "new" } }),
    get: async ({ sessionID }) => ({ data: { parentID: parents[sessionID], ...choices[sessionID] } }),
    prompt: async ({ sessionID, agent, model, variant, parts }) => {
      const chosen = model ? ["with", model.providerID, model.modelID, variant] : []
      console.log(parts[0].text, "for", sessionID, "as", agent ?? "default", ...chosen, isWorking ? "at once" : "after waiting")
      dispose()
    },
  } },
})
`

// Rules: WAKE-4.4
func TestMailWakesTheConversationOfOpencodeAndNoSubagent(t *testing.T) {
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("node is not installed")
	}
	folder := t.TempDir()
	plugin := withCommand(opencodeWakeText, []string{"echo", "letter"})
	for name, text := range map[string][]byte{"plugin.mjs": plugin, "screen.mjs": []byte(opencodeScreen)} {
		if err := os.WriteFile(filepath.Join(folder, name), text, 0o600); err != nil {
			t.Fatal(err)
		}
	}

	for _, c := range []struct{ shown, busy, want string }{
		{shown: "home", want: "letter for new as default at once"},
		{shown: "main", want: "letter for main as plan at once"},
		{shown: "long", want: "letter for long as plan with local large high at once"},
		{shown: "grandchild", want: "letter for main as plan at once"},
		{shown: "child", busy: "child", want: "letter for main as plan at once"},
		{shown: "child", busy: "main", want: "letter for main as plan after waiting"},
	} {
		cmd := exec.CommandContext(t.Context(), "node", "screen.mjs", c.shown, c.busy)
		cmd.Dir = folder
		if out, err := cmd.CombinedOutput(); err != nil || strings.TrimSpace(string(out)) != c.want {
			t.Errorf("with %q on the screen and %q busy, got %q (%v), want %q", c.shown, c.busy, out, err, c.want)
		}
	}
}
