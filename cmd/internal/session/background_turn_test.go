package session

import (
	"path/filepath"
	"testing"
)

// Rules: SES-4.8
func TestABackgroundProcessGetsItsRoleOnlyWithAPrompt(t *testing.T) {
	d := newDesk(t)
	spare := d.start("claude-code", d.clone("app", "me/app", "main"))
	spare.env["CLAUDE_CODE_SESSION_ATTENDED"] = "0"
	spare.env["TUNDISH_AS"] = "fixer"
	spare.hook.Input.Source = "startup"
	d.send("fixer", "letter")
	d.isEmpty(spare.fire("SessionStart"))
	d.is(spare.woken(), "no waiter")

	printed := spare.typed()
	d.has(printed, "You are fixer")
	d.has(printed, "letter")
}

// Rules: RCPT-3.7
func TestATurnThatRunsInTheBackgroundKeepsItsMail(t *testing.T) {
	d := newDesk(t)
	d.clock.followMachine()
	folder := d.clone("app", "me/app", "main")
	open := func(transcript string) *window {
		w := d.start("codex", folder, "codex")
		w.hook.Host.Sessions.BatchArgs = nil // its process has no terminal
		w.hook.Input.Transcript = filepath.Join(d.Home, transcript)
		w.hook.Input.Turn = transcript
		w.write(w.hook.Input.Transcript, "")
		return w
	}
	first := open("first")
	first.fire("SessionStart")
	d.send("app.codex", "letter")
	d.has(first.typed(), "letter")
	first.kill()

	second := open("second")
	d.lacks(second.fire("SessionStart")+second.typed(), "letter")
	d.hasUnread("app.codex", 0)

	d.appendTo(first.hook.Input.Transcript, `{"type":"event_msg","payload":{"type":"turn_aborted"}}`)
	d.hasUnread("app.codex", 1)
}
