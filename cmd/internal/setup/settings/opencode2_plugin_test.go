//go:build unix

package settings

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// opencodeService plays the service of opencode 2.2.5, and one client of it. Its arguments are that client and what happens
// in its session. It prints what the command is told at each call, and what is added to the session.
const opencodeService = `
import plugin, { terminal } from "./plugin.mjs"
import { spawnSync } from "node:child_process"
import { EventEmitter, on } from "node:events"
import { appendFileSync, readFileSync } from "node:fs"

const [, , , client, steps] = process.argv
const directory = process.cwd()
const hooks = {}
const hook = async (name, handler) => (hooks[name] = handler)
const bus = new EventEmitter()
const sessions = { main: {}, child: { parentID: "main" }, elsewhere: { location: { directory: "/" } } }
const clientsVariables = { PATH: process.env.PATH, TUNDISH_AS: "ann" }
const startShell = (command, sessionID) => {
  const env = { ...(client === "app" || sessionID === "child" ? process.env : clientsVariables) }
  if (client === "wrapped") command = "sandbox " + command.replaceAll(" ", "\\ ") // by another plugin
  hooks["create.before"]({ command, env })
  if (command.includes("tundish")) appendFileSync("log", "the plugin has started a shell\n")
  return { ...Object.assign(env, { OPENCODE_SESSION_ID: sessionID }) }
}

const pids = { [process.pid]: "service", [process.ppid]: "terminal" }
const pid = client === "closed" ? spawnSync("true").pid : process.ppid
let methods
await plugin.setup({
  location: { directory },
  shell: { hook },
  tool: { hook, list: async () => [{ id: "shell", execute: async ({ command }, { sessionID }) => startShell(command, sessionID) }] },
  event: { async *subscribe() { for await (const [event] of on(bus, "event")) yield event } },
  rpc: { register: async (_, given) => ((methods = given), { events: { emit: async (_, data) => bus.emit("question", { data }) } }) },
  session: {
    hook,
    get: async ({ sessionID }) => ({ id: sessionID, location: { directory }, ...sessions[sessionID] }),
    synthetic: async ({ sessionID, text, resume }) => appendFileSync("log", ` + "`${text} for ${sessionID}${resume ? ', continues' : ''}\\n`" + `),
  },
})
await terminal.setup({
  data: { on: (_, handler) => bus.on("question", handler), session: { root: (id) => sessions[id]?.parentID ?? id } },
  ui: { router: { current: () => ({ type: "session", sessionID: ["run", "wrapped"].includes(client) ? "other" : "child" }) } },
  client: { rpc: () => ({ answer: (answer) => methods.answer({ ...answer, pid, role: "bob" }) }) },
})

const alive = setInterval(() => {}, 1000) // the plugin's time limit does not keep node running
appendFileSync("log", "")
for (const step of steps.split(",")) {
  const [what, sessionID = "main"] = step.split(" ")
  if (what === "undo") sessions.main.revert = {}
  else if (what === "prompt") await hooks.prompt({ sessionID })
  else if (what === "completed" || what === "error") await hooks["execute.after"]({ sessionID, id: "quick", status: what })
  else if (what === "slow-begins") await hooks["execute.before"]({ sessionID, id: "slow", messageID: "first" })
  else if (what === "slow-ends") await hooks["execute.after"]({ sessionID, id: "slow", status: "completed" })
  else if (what === "next-answer") await hooks["execute.before"]({ sessionID, id: "quick", messageID: "second" })
  else if (what === "shell") appendFileSync("log", "shell " + startShell("ls", sessionID).OPENCODE_PID + "\n")
  else bus.emit("event", { type: "session.execution." + what, data: { sessionID } })
}
clearInterval(alive)
process.once("exit", () => console.log(readFileSync("log", "utf8").trim().replace(/\d+/g, (id) => pids[id]).replaceAll("\n", "|")))
`

// opencode2Hook stands for tundish pull, and always has mail.
const opencode2Hook = `input=$(cat)
event=$(echo "$input" | sed 's/.*"hook_event_name":"\([^"]*\)".*/\1/')
case $input in *agent_id*) event="subagent's $event" ;; *'"takes_no_text":false'*) echo mail ;; esac
echo "$event" $OPENCODE_PID $TUNDISH_AS $TUNDISH_OPENCODE_MODE >>log
`

// Rules: SES-4.9, HOOK-3.1, HOOK-5.4, HOOK-5.5
func TestThePluginOfOpencode2TellsItsClientsApart(t *testing.T) {
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("node is not installed")
	}
	// A stall of the machine must not end the hook. The terminal answers at once, or never.
	plugin := strings.NewReplacer("const timeout = 5000", "const timeout = 600000", "const answerTimeout = 2000", "const answerTimeout = 1").
		Replace(string(withCommand(opencodePluginText, []string{"sh", "hook.sh"})))

	for _, c := range []struct{ client, steps, want string }{
		{"terminal", "prompt,shell", "chat.message terminal bob|mail for main|shell terminal"},
		{"terminal", "completed,error", "tool.execute.after terminal bob|mail for main|tool.execute.after terminal bob"},
		{"terminal", "slow-begins,completed,slow-ends", "tool.execute.after terminal bob|tool.execute.after terminal bob|mail for main"},
		{"terminal", "slow-begins,next-answer,completed", "tool.execute.after terminal bob|mail for main"},
		{"terminal", "succeeded", "session.idle terminal bob|mail for main, continues"},
		{"terminal", "interrupted", "session.idle terminal bob"},
		{"terminal", "failed", "session.idle terminal bob"},
		{"terminal", "succeeded elsewhere", ""},
		{"terminal", "undo,prompt", "chat.message terminal bob"},
		{"terminal", "prompt child,shell child", "subagent's chat.message terminal bob|shell terminal"},
		{"closed", "completed,succeeded", ""},
		{"run", "prompt,succeeded", "chat.message service ann run|mail for main|session.idle service ann run|SessionEnd service ann run"},
		{"wrapped", "prompt", "chat.message service ann run|mail for main"},
		{"app", "succeeded", "session.idle service|mail for main, continues"},
	} {
		folder := t.TempDir()
		for name, text := range map[string]string{"plugin.mjs": plugin, "service.mjs": opencodeService, "hook.sh": opencode2Hook} {
			if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}

		cmd := exec.CommandContext(t.Context(), "node", "service.mjs", "--service", c.client, c.steps)
		cmd.Dir, cmd.Env = folder, append(os.Environ(), "TUNDISH_AS=starter")
		if out, err := cmd.CombinedOutput(); err != nil || strings.TrimSpace(string(out)) != c.want {
			t.Errorf("%s with %q: got %q (%v), want %q", c.client, c.steps, out, err, c.want)
		}
	}
}
