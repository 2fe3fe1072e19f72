package service

import (
	"context"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
)

// Agenda is who is stuck on a person: status, the page, its title and all notifications show it
// (SEE-3).
type Agenda struct {
	Messages     []app.Letter // a page of OpenMail
	OpenMessages int          // the number of all open messages
	Alarms       []Finding    // dialogs, usage limits, errors, red branches, and trouble with GitHub
}

// Agenda finds who is stuck on a person. Unlike Status, it does not read the whole inbox.
func (s *Service) Agenda(ctx context.Context, o app.OpenMail) (agenda Agenda, err error) {
	alerts, err := s.BuildFindings(ctx)
	if err != nil {
		return agenda, err
	}
	now := s.options.Now().Local()
	for _, held := range s.Sessions.Stopped(now) {
		agenda.Alarms = append(agenda.Alarms, explainBlocker(held, now))
	}
	notifiable, _ := SplitNotifiable(alerts)
	agenda.Alarms = append(agenda.Alarms, notifiable...)
	agenda.Messages, agenda.OpenMessages, err = s.OpenMail(ctx, o)
	return agenda, err
}

// SplitNotifiable separates the needs that stop an agent from the rest.
func SplitNotifiable(findings []Finding) (stopped, rest []Finding) {
	for _, n := range findings {
		if n.Key != "" {
			stopped = append(stopped, n)
		} else {
			rest = append(rest, n)
		}
	}
	return stopped, rest
}

// Count returns the number of all entries.
func (k Agenda) Count() int { return k.OpenMessages + len(k.Alarms) }

// BlockingCount returns how many of the letters block their senders. They come before Stopped, and the
// other letters after it.
func (k Agenda) BlockingCount() int {
	return slices.IndexFunc(append(slices.Clip(k.Messages), app.Letter{}), func(l app.Letter) bool { return !l.Blocks })
}

// Findings returns the entries, the most urgent first. Now is in the person's time zone.
func (k Agenda) Findings(now time.Time) (findings []Finding) {
	for _, l := range k.Messages {
		findings = append(findings, messageFinding(l, now))
	}
	return slices.Insert(findings, k.BlockingCount(), k.Alarms...)
}
