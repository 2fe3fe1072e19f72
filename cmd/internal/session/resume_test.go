package session

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/recipes"
)

// resume starts a host that continues the conversation of a window.
func (w *window) resume(folder string, args ...string) *window {
	again := w.start(w.hook.Host.Name, folder, args...)
	again.show(w.hook.Input.Conversation)
	return again
}

func (w *window) prompt() string {
	w.hook.Input.Typed = true
	defer func() { w.hook.Input.Typed = false }()
	return w.fire("UserPromptSubmit")
}

// Rules: SES-4.5
func TestAResumedConversationGetsItsLastNameIfThatIsFree(t *testing.T) {
	d := newDesk(t)
	folder := d.clone("app", "me/app", "main")
	first, second := d.claude(folder, "app.claude "), d.claude(folder, "app.claude-2 ")
	first.kill()
	second.kill()
	d.send("app.claude", "for the first")
	d.send("app.claude-2", "for the second")
	second = second.resume(d.clone("elsewhere", "me/app", "main"))
	d.has(second.fire("SessionStart"), "You are app.claude-2 ")
	d.has(second.fire("Stop"), "for the second")

	second.show(first.hook.Input.Conversation) // as with /resume
	d.has(second.fire("SessionStart"), "You are app.claude ")
	d.has(second.fire("Stop"), "for the first")
	d.has(first.resume(folder).fire("SessionStart"), "You are app.claude-2 ")
}

// Earlier releases kept only the last record of each name.
// Rules: SES-4.5
func TestAConversationWithoutARecordOfItsOwnFindsItsName(t *testing.T) {
	d := newDesk(t)
	folder := d.clone("app", "me/app", "main")
	first, second := d.claude(folder, "app.claude "), d.claude(folder, "app.claude-2 ")
	first.kill()
	second.kill()
	d.Sweep(t.Context(), d.inbox)
	d.must(os.RemoveAll(filepath.Join(d.Records.Folder(), "past")))
	second = second.resume(folder)
	second.hook.Input.Source = "resume"
	d.has(second.fire("SessionStart"), "You are app.claude-2 ")
}

// Rules: SES-12.3
func TestMailFromBeforeASessionSaysSo(t *testing.T) {
	d := newDesk(t)
	folder := d.clone("app", "me/app", "main")
	old := d.claude(folder, "app.claude ")
	old.kill()
	d.send("app.claude", "answer")
	d.clock.sleep(time.Hour)
	resumed := old.resume(folder)
	if mail := resumed.fire("Stop"); !strings.Contains(mail, "answer") || strings.Contains(mail, "before this session") {
		t.Errorf("the conversation that it is for gets %q", mail)
	}
	d.send("app.claude", "drop your changes")
	resumed.kill()
	d.clock.sleep(time.Hour)
	w := d.claude(folder, "app.claude ")
	d.send("app.claude", "welcome")
	first, _, _ := strings.Cut(w.woken(), "\n")
	d.has(first, "Messages up to #2 were sent before this session began")
}

// Rules: SES-8.4
func TestASubscriptionOutlivesAHoliday(t *testing.T) {
	d := newDesk(t)
	folder := d.clone("app", "me/app", "main")
	d.claude(folder, "app.claude ").kill()
	_, err := d.inbox.Subscribe(t.Context(), app.Subscribe{Name: "ci", Subscriber: "app.claude"})
	d.must(err)
	d.Sweep(t.Context(), d.inbox)
	files, _ := filepath.Glob(filepath.Join(d.Records.Folder(), "closed/*"))
	for _, file := range append(files, filepath.Join(d.Records.Folder(), "tidied")) {
		d.must(os.Chtimes(file, time.Time{}, time.Now().Add(-40*day)))
	}
	d.claude(d.clone("blog", "me/blog", "main"), "blog.claude ")
	d.publish("ci", "deployed")
	d.has(d.claude(folder, "app.claude ").fire("Stop"), "deployed")
}

// Rules: SES-6.4, SES-9.8
func TestAProgramIsNamedAndWokenFromItsSecondPrompt(t *testing.T) {
	d := newDesk(t)
	folder := d.served("app")
	sdk := func(w *window) *window {
		w.env["CLAUDE_CODE_ENTRYPOINT"], w.hook.Recipes = "sdk-ts", []string{recipes.Watch}
		return w
	}
	w := sdk(d.start("claude-code", folder, "claude", "--input-format", "stream-json"))
	d.send("app.claude", "letter")
	d.isEmpty(w.fire("SessionStart") + w.prompt())
	w.run(pushing("pay") + " && git switch main")
	d.isEmpty(w.fire("UserPromptSubmit")) // a task has ended
	d.has(w.woken(), "no waiter")
	d.has(w.prompt(), "letter")
	w.fire("Stop")
	d.news("pay", "RED", true)
	d.has(w.woken(), "RED")

	w.kill()
	d.Sweep(t.Context(), d.inbox)
	w = sdk(w.resume(folder, "claude", "--input-format", "stream-json"))
	d.has(w.fire("SessionStart"), "You are app.claude ")
	d.has(w.woken(), "no waiter")

	once := sdk(d.start("claude-code", folder, "claude", "-p"))
	d.isEmpty(once.prompt() + once.fire("Stop") + once.prompt())
}

// Rules: HOOK-1.5, WAKE-5.1
func TestAnEditorIsWokenButNotARunThatItStarts(t *testing.T) {
	for attended, want := range map[string]string{"1": "letter", "0": "no waiter"} {
		d := newDesk(t)
		w := d.start("claude-code", d.Home+"/app")
		w.env["CLAUDE_CODE_ENTRYPOINT"], w.env["CLAUDE_CODE_SESSION_ATTENDED"] = "claude-vscode", attended
		d.send("app.claude", "letter")
		w.fire("SessionStart")
		d.has(w.woken(), want)
	}
}

// Rules: SES-4.6
func TestEachConversationOfAnAppIsASession(t *testing.T) {
	d := newDesk(t)
	one := d.start("codex", d.clone("app", "me/app", "main"), "codex", "app-server")
	var notified []string
	one.hook.Host.Sessions.Notify = func(_ context.Context, _ searchpath.Lookup, id, _ string) error {
		notified = append(notified, id)
		return nil
	}
	two := &window{desk: d, hook: one.hook, env: one.env}
	two.hook.Input.Conversation = "two"
	d.has(one.fire("SessionStart"), "You are app.codex ")
	d.has(two.fire("SessionStart"), "You are app.codex-2 ")
	d.send("app.codex-2", "letter")
	d.isEmpty(one.woken() + two.woken() + one.fire("Stop"))
	d.is(strings.Join(notified, " "), "two")
	d.has(two.fire("UserPromptSubmit"), "letter")
	d.is(d.Caller(Call{Getenv: one.hook.Getenv, Session: "two"}).Name, "app.codex-2")

	d.must(d.End(t.Context(), d.inbox, &one.hook))
	if left := d.Living(); len(left) != 1 || left[0].Conversation != "two" {
		t.Errorf("after the end of one, %+v are open", left)
	}
}

// Rules: SES-8.6
func TestTheEndOfAConversationClosesNoTerminalOfCodex(t *testing.T) {
	d := newDesk(t)
	terminal := d.start("codex", d.clone("app", "me/app", "main"))
	d.has(terminal.fire("SessionStart"), "You are app.codex ")

	d.must(d.End(t.Context(), d.inbox, &terminal.hook)) // a minute after /clear, and before the next prompt

	if open := d.Living(); len(open) != 1 {
		t.Errorf("%d sessions are open, want the terminal", len(open))
	}
}
