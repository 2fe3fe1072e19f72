//go:build linux

package hosttest_test

import (
	"testing"
)

// TestNewcomerGetsMailWithOnlyThePlugin has the plugin and nothing else: no name, no subscription
// and no database. The user starts the host, reads how to send mail, and does that. The idle
// session wakes and has it. Then init gives the sessions a role, and mail to the host's name still
// wakes them.
// Rules: SETUP-10.4, SETUP-10.5, SETUP-10.6
func TestNewcomerGetsMailWithOnlyThePlugin(t *testing.T) {
	t.Parallel()
	each(t, markets(), func(t *testing.T, h market) {
		r := newRun(t, h)
		h.plug(r)
		s := r.open(h, "app", nameOf(h))
		s.await(`tundish\s+send\s+` + s.name)
		s.gets("MAIL-first")
		r.tundish("send", h.name(), "MAIL-for-the-host")
		s.reads("MAIL-for-the-host")
		s.approved(s.order(h.plugged("send", object{"to": person, "text": awkward})))
		r.stored(s.name, person, awkward)
		s.say("/exit", s.ended)

		r.tundish("init", h.name(), "--as", "reviewer", "--allow", "--yes")
		s = r.open(h, "app", "reviewer")
		r.tundish("send", h.name(), "MAIL-again")
		s.reads("MAIL-again")
		s.signs(h.plugged)
	})
}
