package session

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: SEE-6.1
func TestLastWordsLastUntilTheUserTypes(t *testing.T) {
	d := newDesk(t)
	folder := d.clone("app", "me/app", "main")
	w := d.claude(folder, "app.claude")
	said := func() string { return d.Turns.LastWords([]string{"app.claude"})["app.claude"].Text }
	w.fireWith("Stop", `"last_assistant_message":"`+strings.Repeat("x", 9000)+` Keep it?"`)
	if d.has(said(), "Keep it?"); len(said()) > rules.MaxLastWordsBytes+len("… ") {
		t.Errorf("%d bytes are kept", len(said()))
	}
	w.fireWith("UserPromptSubmit", `"prompt":"Yes."`)
	d.isEmpty(said())

	w.fireWith("Stop", `"last_assistant_message":"I kept it."`)
	w.kill()
	d.Sweep(t.Context(), d.inbox)
	d.has(said(), "I kept it.")
	d.claude(folder, "app.claude")
	d.isEmpty(said())
}

// Rules: SEE-6.1, SEE-6.5
func TestUnansweredLastWordsOutlastLaterTurns(t *testing.T) {
	d := newDesk(t)
	w := d.claude(d.clone("app", "me/app", "main"), "app.claude")
	endsWith := func(text string, want ...string) {
		t.Helper()
		w.fireWith("Stop", `"last_assistant_message":"`+text+`"`)
		said := d.Turns.LastWords([]string{"app.claude"})["app.claude"]
		if got := slices.Concat(said.Earlier, []string{said.Text}); !slices.Equal(got, want) {
			t.Errorf("the last words are %q, want %q", got, want)
		}
	}
	w.fireWith("UserPromptSubmit", `"prompt":"Migrate it."`)
	endsWith("Which port?", "Which port?")
	w.fireWith("UserPromptSubmit", `"prompt":"<task-notification>"`)
	endsWith("It has exited.", "Which port?", "It has exited.")
	for _, text := range []string{"Noted.", "Thanks."} {
		w.fireWith("UserPromptSubmit", `"prompt":"<teammate-message>"`)
		endsWith(text, "Which port?", "It has exited.", text)
	}

	d.Turns.MarkAsUsers("8080.", d.clock.Now())
	d.send("app.claude", "8080.")
	w.wakeUp()
	endsWith("Done.", "Done.")
}

// Rules: SEE-6.1
func TestLastWordsAreRemovedWithTheHooks(t *testing.T) {
	d := newDesk(t)
	for _, name := range []string{"open", "closed", "other"} {
		w := d.claude(d.clone(name, "me/app", name), name+".claude")
		w.fireWith("Stop", `"last_assistant_message":"A secret."`)
		if name == "closed" {
			w.kill()
		}
	}
	d.Sweep(t.Context(), d.inbox)
	d.must(d.SetHooksRemoved(t.Context(), true, func(s *Record) bool { return s.Name != "other.claude" }))
	for name, want := range map[string]string{"open.claude": "", "closed.claude": "", "other.claude": "A secret."} {
		d.has(d.Turns.LastWords([]string{name})[name].Text, want)
	}
}

// Rules: SEE-7.4
func TestOnlyTheUsersPromptSettlesAQuestion(t *testing.T) {
	d := newDesk(t)
	w := d.claude(d.clone("app", "me/app", "main"), "app.claude")
	for _, from := range []string{"app.claude", "app.codex"} {
		_, err := d.inbox.Send(t.Context(), app.Send{From: from, To: d.Person(), Text: "Keep it?"})
		d.must(err)
	}
	for _, step := range []struct {
		event, members string
		open           int
	}{
		{"UserPromptSubmit", `"prompt":"<task-notification>"`, 2},
		{"UserPromptSubmit", `"prompt":"<teammate-message>"`, 2},
		{"UserPromptSubmit", `"prompt":` + domain.JSON(host.MessageLead("app.claude")), 2},
		{"UserPromptSubmit", `"prompt":"An errand.","agent_id":"a"`, 2},
		{"Stop", `"session_crons":[{"prompt":"Check the deploy."}]`, 2},
		{"UserPromptSubmit", `"prompt":"Check the deploy."`, 2},
		{"Stop", `"session_crons":[]`, 2},
		{"Stop", `"prompt":"Gemini repeats the prompt here."`, 2},
		{"UserPromptSubmit", `"prompt":"Yes."`, 1},
	} {
		w.fireWith(step.event, step.members)
		if _, open, err := d.inbox.OpenMail(t.Context(), app.OpenMail{To: d.Person()}); err != nil || open != step.open {
			t.Errorf("after %s, %d messages are open, want %d (%v)", step.members, open, step.open, err)
		}
	}
}

// Rules: SEE-7.4
func TestPromptSearchesAgainOnlyAfterNewMail(t *testing.T) {
	d := newDesk(t)
	w := d.claude(d.clone("app", "me/app", "main"), "app.claude")
	ask := func() int64 {
		sent, err := d.inbox.Send(t.Context(), app.Send{From: "app.claude", To: d.Person(), Text: "Keep it?"})
		d.must(err)
		return sent.ID
	}
	promptLeavesOpen := func(want int) {
		t.Helper()
		w.fireWith("UserPromptSubmit", `"prompt":"Yes."`)
		if _, open, err := d.inbox.OpenMail(t.Context(), app.OpenMail{To: d.Person()}); err != nil || open != want {
			t.Errorf("%d messages are open, want %d (%v)", open, want, err)
		}
	}

	first := ask()
	promptLeavesOpen(0)
	promptLeavesOpen(0) // this search finds nothing
	d.must(d.inbox.Reopen(t.Context(), d.Person(), []int64{first}))
	promptLeavesOpen(1)
	ask()
	promptLeavesOpen(0)
}

// Rules: SEE-7.4
func TestPromptSearchesAgainAfterARestore(t *testing.T) {
	d := newDesk(t)
	w := d.claude(d.clone("app", "me/app", "main"), "app.claude")
	sent, err := d.inbox.Send(t.Context(), app.Send{From: "app.claude", To: d.Person(), Text: "Keep it?"})
	d.must(err)
	w.fireWith("UserPromptSubmit", `"prompt":"Yes."`)
	w.fireWith("UserPromptSubmit", `"prompt":"Go on."`)
	d.must(d.inbox.Reopen(t.Context(), d.Person(), []int64{sent.ID})) // the backup is older than the ack
	d.must(d.AfterRestore(t.Context(), d.inbox))

	w.fireWith("UserPromptSubmit", `"prompt":"Yes."`)

	if _, open, err := d.inbox.OpenMail(t.Context(), app.OpenMail{To: d.Person()}); err != nil || open != 0 {
		t.Errorf("%d messages are open, want none (%v)", open, err)
	}
}

// Rules: WAKE-3.3
func TestScreenShowsTheMailThatHasWoken(t *testing.T) {
	d := newDesk(t)
	w := d.claude(d.clone("app", "me/app", "main"), "app.claude")
	prompt := "<task-notification>" + host.Lead("app.claude", nil)
	for i, text := range []string{"passed", "failed", "approved"} {
		_, err := d.inbox.Publish(t.Context(), app.Message{Queue: inbox.WatchQueue, Payload: fmt.Appendf(nil, `{"wake":%t}`, text == "failed")})
		d.must(err)
		prompt += fmt.Sprintf("[%s#%d] %s\n", inbox.WatchQueue, i+1, text)
	}
	d.has(w.fireWith("UserPromptSubmit", `"prompt":`+domain.JSON(prompt)), `"systemMessage":"failed"`)
}
