package service

import (
	"context"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/builds"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/domain/stops"
	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
	"github.com/tundish-go/tundish/cmd/internal/session"
)

// Agenda is the list of everything that waits for a person and causes a notification. status, the
// web page, its title and the notifier all use it (SEE-3).
type Agenda struct {
	Messages     []app.Letter // one page of the messages that wait for the person
	OpenMessages int          // the total, including other pages
	Alarms       []Finding    // dialogs, usage limits, errors, branches that wait for the person, and trouble with a server
	Stops        []PlainStop
}

// Agenda returns the agenda of the person o.To. Unlike Status, it does not read the whole inbox.
func (s *Service) Agenda(ctx context.Context, o app.OpenMail) (agenda Agenda, err error) {
	report, err := readBuildReport(ctx, s.Builds)
	if err != nil {
		return agenda, err
	}
	if agenda.Stops, err = s.plainStops(ctx, report.branches, o.To); err != nil {
		return agenda, err
	}
	agenda.Stops = slices.DeleteFunc(agenda.Stops, func(stop PlainStop) bool { return stop.IsSetAside })

	now := s.options.Now().Local()
	for _, blocked := range s.Sessions.Stopped(now) {
		alarm := explainBlocker(blocked, now)
		alarm.IsDelayed = blocked.Reason == rules.Dialog && s.isDelayedByTyping(&blocked.Record, blocked.DialogSince, now)
		agenda.Alarms = append(agenda.Alarms, alarm)
	}
	agenda.Alarms = append(agenda.Alarms, s.healthAlarms(ctx, now)...)
	agenda.Alarms = append(agenda.Alarms, SourceFindings(s.Sessions)...)

	notifiable, _ := SplitNotifiable(report.listed)
	for _, alarm := range notifiable {
		alarm.IsDelayed = s.isEntryDelayed(alarm, report.branches, now)
		agenda.Alarms = append(agenda.Alarms, alarm)
	}

	agenda.Messages, agenda.OpenMessages, err = s.WaitingMessages(ctx, o)
	return agenda, err
}

// isDelayedByTyping reports whether a notification that is due since a time must wait for the user to stop typing
// in a session (SEE-8.10).
func (s *Service) isDelayedByTyping(own *session.Record, dueSince, now time.Time) bool {
	return now.Sub(dueSince) < stops.MaxTypingDelay && stops.IsTyping(s.Sessions.LastInput(own), now)
}

// isEntryDelayed is isDelayedByTyping for an entry about an agent's branch, which stands for its stop (SEE-8.2).
func (s *Service) isEntryDelayed(entry Finding, branches []builds.BranchStatus, now time.Time) bool {
	i := slices.IndexFunc(branches, func(b builds.BranchStatus) bool { return b.Session != nil && b.Same(entry.Work.Branch) })
	if i < 0 || entry.Wait.For != waiting.User || entry.Wait.Reason == waiting.BrokeBase {
		return false
	}
	own := branches[i].Session
	restedAt := time.UnixMicro(own.WorkedAt).Add(waiting.Rest)
	return s.isDelayedByTyping(own, time.Unix(max(entry.Wait.Since, restedAt.Unix()), 0), now)
}

// SplitNotifiable separates the findings that belong on the agenda from the rest.
func SplitNotifiable(findings []Finding) (notifiable, rest []Finding) {
	for _, finding := range findings {
		if finding.Key != "" {
			notifiable = append(notifiable, finding)
		} else {
			rest = append(rest, finding)
		}
	}
	return notifiable, rest
}

// Count returns the number of entries, including the messages on other pages.
func (a Agenda) Count() int { return a.OpenMessages + len(a.Alarms) + len(ListedStops(a.Stops)) }

// BlockingCount returns how many of Messages block their senders. Those are at the front of
// Messages.
func (a Agenda) BlockingCount() int {
	for i, message := range a.Messages {
		if !message.Blocks {
			return i
		}
	}
	return len(a.Messages)
}

// Findings returns the entries by urgency: blocking questions, then Alarms, then the other
// messages, and last all Stops. now is in the user's time zone.
func (a Agenda) Findings(now time.Time) (findings []Finding) {
	for _, l := range a.Messages {
		findings = append(findings, messageFinding(l, now))
	}
	for _, stop := range a.Stops {
		findings = append(findings, stop.Finding)
	}
	return slices.Insert(findings, a.BlockingCount(), a.Alarms...)
}
