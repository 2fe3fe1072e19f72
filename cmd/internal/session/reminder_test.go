package session

import (
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: SES-12.5
func TestAnInheritedReminderIsToldApartFromNewerMail(t *testing.T) {
	d := newDesk(t)
	folder := d.clone("app", "me/app", "main")
	old := d.claude(folder, "app.claude ")
	remind := func(text string) {
		_, err := d.inbox.Send(t.Context(), app.Send{From: "app.claude", To: "app.claude", Text: text, Release: inbox.When{In: 7200}})
		d.must(err)
	}
	remind("undo your last commit")
	old.kill()
	d.clock.sleep(time.Hour)

	w := d.claude(folder, "app.claude ")
	d.clock.sleep(time.Minute)
	d.send("app.claude", "welcome")
	remind("look at the deploy")
	d.clock.sleep(2 * time.Hour)
	mail := w.fire("Stop")
	d.has(mail, "Message #2 was sent before this session began")
	d.has(mail, "#2] from app.claude to itself, sent 3 hours ago, due 61 minutes ago")
	if !strings.Contains(mail, "welcome") || !strings.Contains(mail, "look at the deploy") {
		t.Errorf("the newer mail is missing from %q", mail)
	}
}

// Rules: SES-12.5
func TestAReminderSaysWhetherAnotherConversationHasSetIt(t *testing.T) {
	for _, role := range []string{"", "fixer"} {
		d := newDesk(t)
		w := d.start("claude-code", d.clone("app", "me/app", "main"))
		w.env[host.NameVariable] = role
		w.fire("SessionStart")
		first, name := w.hook.Input.Conversation, w.record().Name
		isInheritedIn := func(conversations ...string) bool {
			_, err := d.inbox.Send(t.Context(), app.Send{From: name, To: name, Text: "look again", Release: inbox.When{In: 600}})
			d.must(err)
			for _, conversation := range conversations {
				d.clock.sleep(time.Minute)
				w.show(conversation)
				w.fire("SessionStart")
			}
			d.clock.sleep(10 * time.Minute)
			mail := w.fire("Stop")
			d.has(mail, "look again")
			return strings.Contains(mail, "may be meant for an earlier one")
		}
		if isInheritedIn() || isInheritedIn("aside", first) {
			t.Errorf("%s is warned of the reminder that its conversation has set", name)
		}
		if !isInheritedIn("cleared") {
			t.Errorf("%s is not warned of a reminder from before /clear", name)
		}
	}
}
