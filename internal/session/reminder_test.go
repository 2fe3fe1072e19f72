package session

import (
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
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
