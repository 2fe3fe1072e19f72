//go:build unix

package settings

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/host"
)

// opencodeDriver plays opencode for the plugin. Each argument is a prompt, which is stored or refused, and the driver
// prints how many copies of the mail the plugin has added to each. The stored parts are reported as opencode 1.19.5 does.
const opencodeDriver = `
import { TundishPlugin } from "./plugin.mjs"
import { writeFileSync } from "node:fs"

const hooks = await TundishPlugin({ client: { session: { get: async () => ({ data: {} }) } }, directory: process.cwd() })
const copies = []
for (const [i, fate] of process.argv.slice(2).entries()) {
  writeFileSync("output", ["greeting", process.env.MAIL][i] ?? "")
  const output = { message: { id: "msg_" + i }, parts: [{ type: "text", text: "Go on." }] }
  await hooks["chat.message"]({ sessionID: "ses_1" }, output)
  copies.push(JSON.stringify(output.parts).split("letter").length - 1)
  for (const part of fate === "stored" ? output.parts : []) {
    await hooks.event({ event: { type: "message.part.updated", properties: { part: { sessionID: "ses_1", ...part } } } })
  }
}
console.log(copies.join(" "))
`

// Rules: RCPT-7.2
func TestThePluginOfOpencodeRepeatsWhatWasNotStored(t *testing.T) {
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("node is not installed")
	}
	folder := t.TempDir()
	for name, text := range map[string][]byte{"plugin.mjs": withCommand(opencodePluginText, []string{"cat", "output"}), "driver.mjs": []byte(opencodeDriver)} {
		if err := os.WriteFile(filepath.Join(folder, name), text, 0o600); err != nil {
			t.Fatal(err)
		}
	}

	message := host.MessageLead("fixer") + "letter"
	for _, c := range []struct{ mail, prompts, want string }{
		{message, "stored,stored,stored", "0 1 0"},
		{message, "stored,refused,stored,stored", "0 1 1 0"},
		{message, "stored" + strings.Repeat(",refused", 7), "0 1 1 1 1 1 1 0"},
		{message, "unreported,unreported,unreported", "0 1 0"},
		{host.JobLead("fixer", []string{"todo"}) + "letter", "stored,refused,stored", "0 1 0"},
		{host.JobNoteLead("fixer") + "letter", "stored,refused,stored", "0 1 0"},
	} {
		cmd := exec.CommandContext(t.Context(), "node", append([]string{"driver.mjs"}, strings.Split(c.prompts, ",")...)...)
		cmd.Dir = folder
		cmd.Env = append(os.Environ(), "MAIL="+c.mail)
		if out, err := cmd.CombinedOutput(); err != nil || strings.TrimSpace(string(out)) != c.want {
			t.Errorf("for %q and %q, the copies are %q (%v), want %q", c.mail, c.prompts, out, err, c.want)
		}
	}
}
