package service

import (
	"context"
	"fmt"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/session"
)

// healthAlarms returns the faults of the waiters and the poller of which the user is notified (HEAL-3).
func (s *Service) healthAlarms(ctx context.Context, now time.Time) (alarms []Finding) {
	for _, blocked := range s.Sessions.Unreachable(ctx, s.Inbox, now) {
		alarm := explainBlocker(blocked, now)
		alarm.Key, alarm.Once = fmt.Sprint("waiter ", blocked.Key, " ", blocked.WorkedAt), true // once until its next turn
		alarms = append(alarms, alarm)
	}
	return append(alarms, explainTroubles(s.Sessions, s.Sessions.PollerTrouble())...)
}

// explainTroubles returns the findings for a poller or a notifier that does not work.
func explainTroubles(sessions *session.Registry, troubles []session.Trouble) (findings []Finding) {
	for _, t := range troubles {
		finding := Finding{About: AboutNotifier, Weight: Wrong, Command: []string{"doctor"}}
		loss := "you may miss notifications"
		if t.Part == session.PartPoller {
			finding.About, finding.Key, finding.Topic, finding.Flickers = AboutPoller, "poller", "poller", true
			loss = "no build is seen"
		}

		finding.Remedy = "a prompt in any session starts it again"
		switch {
		case t.KeepFailing(t.Health):
			finding.Text = fmt.Sprintf("%s keeps ending or getting stuck, so %s%s", t.Part, loss, afterColon(t.LastWords))
			finding.Remedy = "tundish tries again, ever less often; a prompt in any session does so at once"
		case t.PID == 0:
			finding.Text = fmt.Sprintf("%s has ended, so %s%s", t.Part, loss, afterColon(t.LastWords))
		case t.IsStuck():
			finding.Text = fmt.Sprintf("%s makes no progress, so %s", t.Part, loss)
		default:
			finding.Text = fmt.Sprintf("%s cannot do its work, so %s: %s", t.Part, loss, t.Error)
			finding.Remedy = "it goes on by itself once that is fixed"
		}
		if sessions.AreAllHooksRemoved() {
			finding.Remedy = "init has removed the hooks that start it; to bring them back, run tundish init"
		}
		findings = append(findings, finding)
	}
	return findings
}

// afterColon returns a detail as the end of a sentence, or "" if there is none.
func afterColon(detail string) string {
	if detail == "" {
		return ""
	}
	return ": " + detail
}
