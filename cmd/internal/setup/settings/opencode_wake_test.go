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
// and one that is busy when first asked, and then the prompt that /undo removes during the mail's first turn. It prints
// who gets the mail, with which agent, and whether it had to wait.
const opencodeScreen = `
import plugin from "./plugin.mjs"

const [shown, busy, undone] = process.argv.slice(2)
const parents = { child: "main", grandchild: "child" }
const messages = { new: [], main: [{ role: "user", agent: "plan" }, { role: "assistant", time: { completed: 1 } }], long: [{ role: "assistant" }] }
const choices = { long: { agent: "plan", model: { providerID: "local", id: "large", variant: "high" } } }
let isWorking = true
let revert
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
    get: async ({ sessionID }) => ({ data: { parentID: parents[sessionID], revert, ...choices[sessionID] } }),
    prompt: async ({ sessionID, agent, model, variant, parts }) => {
      const chosen = model ? ["with", model.providerID, model.modelID, variant] : []
      console.log(parts[0].text, "for", sessionID, "as", agent ?? "default", ...chosen, isWorking ? "at once" : "after waiting")
      revert = undone && !revert ? { messageID: undone } : undefined
      if (!revert) dispose()
      return { data: { info: { parentID: "mail" } } }
    },
  } },
})
`

// Rules: WAKE-4.4, WAKE-4.5
func TestMailWakesTheConversationOfOpencodeAndNoSubagent(t *testing.T) {
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("node is not installed")
	}
	folder := t.TempDir()
	plugin := withCommand(opencodeWakeText, []string{"sh", "-c", `[ "$1" = --in-turn ] && exec sleep 600; mkdir $PPID && echo letter || echo next`, "sh"})
	for name, text := range map[string][]byte{"plugin.mjs": plugin, "screen.mjs": []byte(opencodeScreen)} {
		if err := os.WriteFile(filepath.Join(folder, name), text, 0o600); err != nil {
			t.Fatal(err)
		}
	}

	for _, c := range []struct{ shown, busy, undone, want string }{
		{shown: "home", want: "letter for new as default at once"},
		{shown: "main", want: "letter for main as plan at once"},
		{shown: "main", undone: "earlier", want: "letter for main as plan at once\nletter for main as plan at once"},
		{shown: "main", undone: "mail", want: "letter for main as plan at once\nnext for main as plan at once"},
		{shown: "long", want: "letter for long as plan with local large high at once"},
		{shown: "grandchild", want: "letter for main as plan at once"},
		{shown: "child", busy: "child", want: "letter for main as plan at once"},
		{shown: "child", busy: "main", want: "letter for main as plan after waiting"},
	} {
		cmd := exec.CommandContext(t.Context(), "node", "screen.mjs", c.shown, c.busy, c.undone)
		cmd.Dir = folder
		if out, err := cmd.CombinedOutput(); err != nil || strings.TrimSpace(string(out)) != c.want {
			t.Errorf("with %q on the screen and %q busy, got %q (%v), want %q", c.shown, c.busy, out, err, c.want)
		}
	}
}

// opencodeTurn plays a turn in the terminal of opencode 2, during which mail arrives. Its argument is the outcome of that turn.
// It prints how often the waiter was told to end, the mail that the session gets, and whether /undo had half a second before that.
const opencodeTurn = `
import { wakeTerminal } from "./plugin.mjs"
import { existsSync, readFileSync, writeFileSync } from "node:fs"
import { setTimeout as sleep } from "node:timers/promises"

const outcome = process.argv[2]
let status = "idle"
let looks = 0 // at the running turn
let lastLook
const stop = wakeTerminal({
  location: { directory: process.cwd() },
  ui: { router: { current: () => ({ type: "session", sessionID: "main" }) } },
  data: { session: {
    message: { list: () => [{ type: "idle", outcome }] },
    status() {
      if (status === "running") [looks, lastLook] = [looks + 1, performance.now()]
      return status
    },
  } },
  client: { session: {
    get: async () => ({}),
    async prompt({ text }) {
      const isTooEarly = outcome !== "succeeded" && performance.now() - lastLook < 500
      console.log(text, "while", status, isTooEarly ? "too early" : "in time")
      stop()
    },
  } },
})

const until = async (holds) => { while (!holds()) await sleep(10) }
const waiterRuns = () => { try { return process.kill(Number(readFileSync("pid", "utf8")), 0) } catch { return false } }
await until(() => existsSync("pid"))
status = "running"
await until(() => !waiterRuns())
console.log("signals:", Number(readFileSync("signals", "utf8")))
writeFileSync("mail", "")
const seen = looks
await until(() => looks > seen + 2)
console.log(existsSync("mail") ? "unread" : "read")
status = "idle"
`

// Rules: WAKE-4.5, WAKE-4.6
func TestMailStaysUnreadDuringATurnOfOpencode(t *testing.T) {
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("node is not installed")
	}
	const waiter = `
[ "$1" = --in-turn ] && exec sleep 600
trap 'signals=$((signals + 1))' TERM
echo $$ >new; mv new pid
until rm mail 2>/dev/null; do
  if [ "$signals" ]; then sleep 0.3; sleep 0.3; echo $signals >signals; exit; fi # it is slow to end
  sleep 0.05
done
echo letter`
	plugin := string(withCommand(opencodeWakeText, []string{"sh", "waiter.sh"}))

	// A turn that has ended well must not wait for /undo, however long that may take.
	for outcome, undoTime := range map[string]string{"succeeded": "Infinity", "interrupted": "500"} {
		folder := t.TempDir()
		plugin := strings.Replace(plugin, "const undoTime = 3000", "const undoTime = "+undoTime, 1)
		for name, text := range map[string]string{"plugin.mjs": plugin, "turn.mjs": opencodeTurn, "waiter.sh": waiter} {
			if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}

		cmd := exec.CommandContext(t.Context(), "node", "turn.mjs", outcome)
		cmd.Dir = folder
		const want = "signals: 1\nunread\nletter while idle in time\n"
		if out, err := cmd.CombinedOutput(); err != nil || string(out) != want {
			t.Errorf("after a turn that has %s, got %q (%v), want %q", outcome, out, err, want)
		}
	}
}

// opencodeLongTurn plays the terminal of the version of opencode that its argument names. The user begins one turn, and mail
// begins another. Each lasts until the waiter for turns has started. In version 1, a prompt returns only after its turn.
const opencodeLongTurn = `
import plugin, { wakeTerminal } from "./plugin.mjs"
import { existsSync, rmSync } from "node:fs"
import { setTimeout as sleep } from "node:timers/promises"

let isBusy, stop
async function turn(cause) {
  isBusy = true
  const patience = 6000 // steps rather than a time, so that a stalled machine does not use it up
  for (let step = 0; step < patience && !existsSync("renews"); step++) await sleep(10)
  console.log(cause, existsSync("renews") ? "has a waiter" : "has none")
  rmSync("renews", { force: true })
  isBusy = false
  if (cause === "letter") stop()
  return {}
}

turn("prompt")
if (process.argv[2] === "1") {
  await plugin.tui({
    lifecycle: { onDispose: (handler) => (stop = handler) },
    route: { current: { name: "session", params: { sessionID: "main" } } },
    state: { session: { status: () => ({ type: isBusy ? "busy" : "idle" }), messages: () => [{ role: "user" }, { time: { completed: 1 } }] } },
    client: { session: { get: async () => ({ data: {} }), prompt: ({ parts }) => turn(parts[0].text) } },
  })
} else {
  stop = wakeTerminal({
    location: { directory: process.cwd() },
    ui: { router: { current: () => ({ type: "session", sessionID: "main" }) } },
    data: { session: { message: { list: () => [{ outcome: "succeeded" }] }, status: () => (isBusy ? "running" : "idle") } },
    client: { session: { get: async () => ({}), prompt: async ({ text }) => void turn(text) } },
  })
}
`

// Rules: WAKE-4.5, JOB-2.1
func TestEveryTurnOfOpencodeHasAWaiter(t *testing.T) {
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("node is not installed")
	}
	const waiter = `if [ "$1" = --in-turn ]; then : >renews; exec sleep 600; fi; echo letter`
	plugin := string(withCommand(opencodeWakeText, []string{"sh", "waiter.sh"}))

	for _, version := range []string{"1", "2"} {
		folder := t.TempDir()
		for name, text := range map[string]string{"plugin.mjs": plugin, "turn.mjs": opencodeLongTurn, "waiter.sh": waiter} {
			if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}

		cmd := exec.CommandContext(t.Context(), "node", "turn.mjs", version)
		cmd.Dir = folder
		const want = "prompt has a waiter\nletter has a waiter\n"
		if out, err := cmd.CombinedOutput(); err != nil || string(out) != want {
			t.Errorf("in version %s, got %q (%v), want %q", version, out, err, want)
		}
	}
}
