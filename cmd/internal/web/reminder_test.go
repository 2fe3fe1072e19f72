package web

import (
	"regexp"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: MSG-10.6
func TestAScheduledMessageShowsWhenItWasDue(t *testing.T) {
	r := newRig(t)
	now := r.clock.Now().Unix()
	r.send("fixer", "ann", "hello")
	r.publish("mail:ann", "", string(inbox.Message{From: "fixer", Text: "stand up", SentAt: now - 4*86400, DueAt: now - 3*86400}.JSON()))
	for path, want := range map[string]string{
		"/":                 `4 days ago.*due .*3 days ago`,
		"/item?id=2":        `4 days ago.*due .*3 days ago`,
		"/agent?name=fixer": `due <time`,
	} {
		if page := r.getWhole(path); !regexp.MustCompile(want).MatchString(page) {
			t.Errorf("%s lacks %s:\n%s", path, want, page)
		}
	}
}
