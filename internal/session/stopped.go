package session

import (
	"fmt"
	"time"

	"github.com/tundish-go/tundish/internal/agent"
	rules "github.com/tundish-go/tundish/internal/domain/session"
)

// Stopped returns those of Holds that wait for a person: dialogs and usage limits (SEE-3). The
// notifier asks every few seconds, so for other sessions it opens no file that has not changed.
func (r *Registry) Stopped(now time.Time) (stopped []Held) {
	for _, s := range r.Records.Sessions() {
		host, _ := agent.Find(s.Host)
		// The rules name these two reasons before any that depends on the waiter or on other sessions.
		hold := r.check(r.facts(host, s, new(rules.Desk), rules.Waiter{Runs: true}, now), mailboxOf(s))
		waitsForPerson := hold.Reason == rules.Dialog || hold.Reason == rules.UsageLimit
		if waitsForPerson && !s.Headless && r.Alive(s) {
			stopped = append(stopped, Held{hold, *s})
		}
	}
	return stopped
}

// Turns returns a text that changes when a session opens or closes, begins or ends a turn, or
// shows a dialog. Working reports whether one is in a turn, and so may stop at any moment.
func (r *Registry) Turns() (fingerprint string, working bool) {
	var text []byte
	for _, s := range r.Records.Sessions() {
		busy, dialog := r.traces.Activity(s)
		text = fmt.Appendln(text, s.Key, s.Asked, busy, dialog)
		if !busy { // a whole turn may have passed since the last call
			text = fmt.Appendln(text, s.Worked)
		}
		working = working || busy && dialog == "" && r.Alive(s)
	}
	return string(text), working
}
