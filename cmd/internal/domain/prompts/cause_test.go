package prompts

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
)

// Rules: OUT-22.6
func TestShortCauseIsPlainAndKeepsBothEnds(t *testing.T) {
	euros := func(n int) string { return strings.Repeat("€", n) }
	for printed, want := range map[string]string{
		`C:\users  is full`: `C:\users  is full`,
		"Traceback:\r\n\tsend.py\n\x1b[31mKeyError\x1b[0m\n": "Traceback: send.py KeyError",
		"bell\a":                          `bell\u0007`,
		euros(95):                         euros(95),
		"first " + euros(200) + "\nfinal": "first " + euros(44) + " … " + euros(44) + " final",
	} {
		s, e := stage(status(outbox.StatusError), func(c *scene) { c.e.LastError = domain.Escape(printed) })
		if got := s.Diagnose(e).ShortCause(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
