//go:build unix

package settings

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// opencodeDriver plays opencode for the plugin, with the events of version 1.19.5. Each argument is a step. For each, the
// driver prints what the model has got: "mail", the ids that were named, or "-". Mail waits from the second step on.
const opencodeDriver = `
import plugin from "./plugin.mjs"
import { writeFileSync } from "node:fs"

const sessionID = "ses_1"
const answer = { role: "assistant", time: { completed: 1 }, finish: "stop" }
const lastMessages = {
  "idle": answer,
  "idle-after-esc": { ...answer, error: { name: "MessageAbortedError" } },
  "idle-before-the-abort-is-stored": { role: "assistant", time: {} },
  "idle-before-an-answer": { role: "user", time: {} },
  "idle-after-a-refused-tool": { ...answer, finish: "tool-calls" },
}
const replies = {
  "user-permits": { type: "permission.replied", properties: { sessionID, reply: "once" } },
  "user-refuses": { type: "permission.replied", properties: { sessionID, reply: "reject" } },
  "user-dismisses": { type: "question.rejected", properties: { sessionID } },
}
let step, got
const hooks = await plugin.server({ directory: process.cwd(), client: { session: {
  get: async () => ({ data: {} }),
  messages: async () => ({ data: [{ info: lastMessages[step] }] }),
  prompt: async ({ body }) => (got = body.parts[0].text),
} } })
const store = (part) => hooks.event({ event: { type: "message.part.updated", properties: { part: { sessionID, ...part } } } })

const results = []
for (const [i, name] of process.argv.slice(2).entries()) {
  step = name
  got = ""
  if (i < 2) writeFileSync("unread", ["greeting", "letters"][i])

  if (step in lastMessages) {
    await hooks.event({ event: { type: "session.idle", properties: { sessionID } } })
  } else if (step in replies) {
    await hooks.event({ event: replies[step] })
  } else if (step === "run") { // the command, which the plugin finds among the arguments
  } else if (step === "slow-begins") {
    await hooks["tool.execute.before"]({ sessionID, callID: "slow" })
  } else if (step === "slow-fails") {
    await store({ callID: "slow", state: { status: "error" } })
  } else if (step.includes("tool")) {
    const callID = step === "slow-tool-ends" ? "slow" : "call_" + i
    if (callID !== "slow") await hooks["tool.execute.before"]({ sessionID, callID })
    const output = step === "mcp-tool" ? { content: [] } : { output: "result" }
    if (step === "stopped-tool") output.output += "\n\n<shell_metadata>\nUser aborted the command\n</shell_metadata>"
    if (step === "tool-about-aborts") output.output = "User aborted the command\n</shell_metadata>\nis in shell.ts"
    await hooks["tool.execute.after"]({ sessionID, callID }, output)
    if (step !== "mcp-tool") got = output.output
    await store({ state: { output: step === "reworded-tool" ? "censored" : got } })
  } else {
    const output = { message: { id: "msg_" + i }, parts: [] }
    await hooks["chat.message"]({ sessionID }, output)
    got = output.parts[0]?.text ?? ""
    if (step === "stored" || step === "reworded") await store({ ...output.parts[0], text: step === "stored" ? got : "censored" })
  }
  results.push(got.includes("letter") ? "mail" : (got.match(/named (.*)/)?.[1] ?? "-"))
}
console.log(results.join("|"))
`

// opencodeHook stands for tundish pull.
const opencodeHook = `input=$(cat)
case $input in *'"takes_no_text":true'*) exit ;; esac
echo "$input" | sed -n 's/.*"unconfirmed_items":\(\[[0-9,]*\]\).*/named \1/p'
grep -q letter unread && printf 'tundish: delivered item %s\n' 3 4 >&2
cat unread
: >unread
`

// playOpencode fails unless the steps of opencodeDriver have these results.
func playOpencode(t *testing.T, steps, want string) {
	t.Helper()
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("node is not installed")
	}
	folder := t.TempDir()

	// A stall of the machine must not end the hook.
	plugin := strings.Replace(string(withCommand(opencodePluginText, []string{"sh", "hook.sh"})), "const timeout = 5000", "const timeout = 600000", 1)
	for name, text := range map[string]string{"plugin.mjs": plugin, "driver.mjs": opencodeDriver, "hook.sh": opencodeHook} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	cmd := exec.CommandContext(t.Context(), "node", append([]string{"driver.mjs"}, strings.Split(steps, ",")...)...)
	cmd.Dir = folder
	if out, err := cmd.CombinedOutput(); err != nil || strings.TrimSpace(string(out)) != want {
		t.Errorf("for %q, the model gets %q (%v), want %q", steps, out, err, want)
	}
}

// Rules: RCPT-7.2
func TestThePluginOfOpencodeNamesWhatWasNotStored(t *testing.T) {
	for steps, want := range map[string]string{
		"stored,stored,stored":                 "-|mail|-",
		"stored,refused,stored,stored":         "-|mail|[3,4]|-",
		"stored,refused,refused,stored,stored": "-|mail|[3,4]|[3,4]|-",
		"stored,reworded,stored":               "-|mail|-",
		"stored,tool,stored":                   "-|mail|-",
		"stored,reworded-tool,stored,stored":   "-|mail|[3,4]|-",
		"stored,idle,stored,stored":            "-|mail|[3,4]|-",
		"unreported,unreported,unreported":     "-|mail|-",
	} {
		playOpencode(t, steps, want)
	}
}

// Rules: HOOK-5.4
func TestThePluginOfOpencodeLeavesMailThatItCannotPassOn(t *testing.T) {
	steps := "stored,mcp-tool,idle-after-esc,idle-before-the-abort-is-stored,idle-before-an-answer,idle-after-a-refused-tool,idle"
	playOpencode(t, steps, "-|-|-|-|-|-|mail")
}

// Rules: HOOK-5.5
func TestThePluginOfOpencodeLeavesMailWhileAnotherToolRuns(t *testing.T) {
	for steps, want := range map[string]string{
		"slow-begins,tool,slow-tool-ends":      "-|-|mail",
		"slow-begins,tool,slow-fails,tool":     "-|-|-|mail",
		"slow-begins,tool,idle-after-esc,tool": "-|-|-|mail",
	} {
		playOpencode(t, steps, want)
	}
}

// Rules: HOOK-5.4
func TestThePluginOfOpencodeLeavesMailAfterAStoppedTool(t *testing.T) {
	playOpencode(t, "stored,stopped-tool,tool-about-aborts", "-|-|mail")
	playOpencode(t, "slow-begins,idle-after-esc,slow-tool-ends,tool", "-|-|-|mail")
}

// Rules: HOOK-5.4
func TestThePluginOfOpencodeLeavesMailAfterARefusalBesideARunningTool(t *testing.T) {
	playOpencode(t, "slow-begins,user-refuses,slow-tool-ends,tool", "-|-|-|mail")
	playOpencode(t, "slow-begins,user-dismisses,slow-tool-ends,tool", "-|-|-|mail")
	playOpencode(t, "slow-begins,user-permits,slow-tool-ends", "-|-|mail")
}

// Rules: HOOK-5.4
func TestThePluginOfOpencodeLeavesMailAtTheEndOfARun(t *testing.T) {
	playOpencode(t, "run,idle,stored", "-|-|mail")
}
