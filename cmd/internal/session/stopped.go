package session

import (
	"fmt"
	"time"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/domain/stops"
	"github.com/tundish-go/tundish/cmd/internal/host"
)

// Stopped returns the sessions that need their user because of a dialog, a limit, an error or failed jobs
// (SEE-3). The notifier calls it every few seconds. To keep that cheap, it reads the files of a
// session that is not stopped only if they have changed.
func (r *Registry) Stopped(now time.Time) (stopped []BlockedSession) {
	for _, s := range r.Records.Sessions() {
		agentHost, _ := host.Find(s.Host)
		facts := r.observeFacts(agentHost, s, nil, rules.Waiter{}, now)
		for _, blocker := range []rules.WakeBlocker{rules.Stoppage(facts), facts.JobsBlocker()} {
			if blocker.Reason != "" && !s.Headless && r.Alive(s) {
				blocked := r.blockedSession(s, blocker)
				blocked.Command = "" // notifications leave the machine
				stopped = append(stopped, blocked)
			}
		}
	}
	return stopped
}

// TurnFingerprint returns a text that changes when a session opens or closes, begins or ends a
// turn, or shows a dialog. During a dialog, it also changes when the dialog has been open long enough
// for a notification, and when the user starts or stops typing.
//
// working reports whether any session or subagent is in a turn, even at a dialog. While it is
// true, the caller must keep checking, because two consecutive dialogs can be told apart only by
// seeing the gap between them.
func (r *Registry) TurnFingerprint() (fingerprint string, working bool) {
	var text []byte
	for _, s := range r.Records.Sessions() {
		activity := r.traces.Activity(s)
		text = fmt.Appendln(text, s.Key, activity)
		if activity.Dialog.Kind != "" {
			now := time.Now()
			hasStayed := rules.DialogStays(r.traces.DialogSince(s, activity.Dialog), now)
			isTyping := stops.IsTyping(r.LastInput(s), now)
			text = fmt.Appendln(text, hasStayed, isTyping)
		}
		if !activity.InTurn { // a whole turn may have passed since the last call
			text = fmt.Appendln(text, s.WorkedAt)
		}
		working = working || activity.IsAtWork() && r.Alive(s)
	}
	return string(text), working
}
