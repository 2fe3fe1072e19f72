package session

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/domain/history"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/session/records"
)

// Pauses returns the pauses that have not ended (WAKE-11).
func (r *Registry) Pauses(now time.Time) rules.Pauses { return r.Records.Pauses().At(now) }

// pausedUntil returns zero if a session is not paused.
func (r *Registry) pausedUntil(s *Record, now time.Time) time.Time {
	return r.Records.Pauses().EndFor(s, now)
}

// isSwitchedOff reports whether a pause or init keeps a waiter from waking its session.
func (r *Registry) isSwitchedOff(waiter records.Wakeable, now time.Time) bool {
	s := &Record{Name: waiter.Subscriber}
	if waiter.Key != "" {
		if open := r.Records.ByKey(waiter.Key); open != nil {
			s = open
		}
	}
	return s.WakingOff || !r.pausedUntil(s, now).IsZero()
}

// Pause stops wake-ups. Each waiter reads the pauses just before it would wake its session.
func (r *Registry) Pause(ctx context.Context, pause rules.Pause, now time.Time) error {
	err := r.Records.EditPauses(ctx, func(all rules.Pauses) rules.Pauses { return all.At(now).With(pause) })
	if err == nil {
		r.Records.Record(history.Event{Kind: history.Paused, Agent: pause.Agent, Until: pause.Until})
	}
	return pauseError(err)
}

// Lift ends the pause of an agent, or every pause if agent is empty. It returns those that it has ended.
func (r *Registry) Lift(ctx context.Context, agent string, now time.Time) (lifted rules.Pauses, err error) {
	if len(r.Pauses(now)) == 0 {
		return nil, nil
	}
	err = r.Records.EditPauses(ctx, func(all rules.Pauses) rules.Pauses {
		left := all.At(now).Without(agent)
		lifted = slices.DeleteFunc(all.At(now), func(p rules.Pause) bool { return slices.Contains(left, p) })
		return left
	})
	if err != nil {
		return nil, pauseError(err)
	}
	for _, pause := range lifted {
		r.Records.Record(history.Event{Kind: history.Unpaused, Agent: pause.Agent})
	}
	return lifted, nil
}

// pauseError words an error of the store for the user who has asked for a pause.
func pauseError(err error) error {
	if failed, ok := errors.AsType[*domain.Error](err); ok && failed.Code == domain.IO {
		return &domain.Error{Code: domain.IO, Text: "the pause cannot be stored", Err: failed.Err, Remedy: "run this outside any sandbox, or " + failed.Remedy}
	}
	return err
}

// SwitchWaking turns waking on or off for the open sessions that concerns picks. Their waiters go on
// running, so either change holds at once (WAKE-11).
func (r *Registry) SwitchWaking(ctx context.Context, on bool, concerns func(*Record) bool) (err error) {
	for _, s := range r.Living() {
		if s.WakingOff != on || s.Headless || !concerns(s) {
			continue
		}
		if failed := r.Edit(ctx, s, func(s *Record) error { s.WakingOff = !on; return nil }); failed != nil {
			err = errors.Join(err, failed)
		} else if on {
			r.Records.Record(history.Event{Kind: history.Unpaused, Agent: s.Name})
		} else {
			r.Records.Record(history.Event{Kind: history.Paused, Agent: s.Name})
		}
	}
	return err
}
