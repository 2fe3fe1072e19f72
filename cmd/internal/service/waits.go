package service

import (
	"context"
	"slices"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/domain/waiting"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/session/turns"
)

// WaitsOf finds what a session waits for, from the facts that also decide whether its stop is the user's turn.
// Its pushes, questions and reminders count from the Unix second since (JOB-2.1).
func WaitsOf(ctx context.Context, watched *builds.Builds, own *session.Record, since int64) (waits session.Waits, err error) {
	s := &Service{Inbox: watched.Inbox, Sessions: watched.Sessions, options: Options{Now: watched.Now}} // a hook has no Service
	now := watched.Now()
	open := s.Sessions.Turns.Observe(now)
	i := slices.IndexFunc(open, func(one turns.Observed) bool { return one.Session.Key == own.Key })
	if i < 0 { // nothing wakes an unattended run
		return waits, nil
	}
	one := open[i]
	one.GivenAt = time.Unix(since, 0).UnixMicro()

	if own.Polled() {
		branches, _, err := watched.Report(ctx)
		if err != nil {
			return waits, err
		}
		withBranches(&one, slices.DeleteFunc(branches, func(b builds.BranchStatus) bool {
			_, pushedAt := b.LastPush()
			isEarlierWork := pushedAt < since && !b.AwaitsVerdict
			awaitsOnlyTurnEnd := b.Wait.Reason == waiting.Working // as in the last hook of a turn
			return isEarlierWork || awaitsOnlyTurnEnd
		}))
	}
	if err := s.addMail(ctx, &one, open, s.Sessions.Person(), ""); err != nil {
		return waits, err
	}

	// The reminder is read before the unread mail, which it may join at any moment.
	waits.ReminderAt, err = session.NextReminder(ctx, s.Inbox, own.Name, since)
	one.MayGoOn = one.MayGoOn || s.Sessions.Availability(ctx, s.Inbox, own, now).MayGoOn
	waits.GoesOn = one.WaitsForOthers() || one.MayGoOn
	return waits, err
}
