package session

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
	"github.com/tundish-go/tundish/domain"
)

// Pauses returns the pauses that have not ended (WAKE-11).
func (r *Registry) Pauses(now time.Time) rules.Pauses { return r.Records.Pauses().At(now) }

// pausedUntil returns when a session's pause ends, or the zero time if it is not paused.
func (r *Registry) pausedUntil(s *Record, now time.Time) time.Time {
	return r.Records.Pauses().EndFor(s, now)
}

// isSwitchedOff reports whether a waiter may not wake its session, because wake-ups are paused or
// tundish init has turned them off.
func (r *Registry) isSwitchedOff(waiter records.WaiterInfo, now time.Time) bool {
	s := &Record{Name: waiter.Subscriber}
	if waiter.Key != "" {
		if open := r.Records.ByKey(waiter.Key); open != nil {
			s = open
		}
	}
	return s.WakingOff || !r.pausedUntil(s, now).IsZero()
}

// WakeBlocker returns what will keep mail from waking a session after its current turn: a pause, or
// waking being turned off. Waking also counts as off if the host normally starts a waiter with the
// session, but no waiter has registered. It returns the zero value if it knows of no blocker.
func (r *Registry) WakeBlocker(s *Record, now time.Time) rules.WakeBlocker {
	// The hosts that report their activity start a waiter with the session. Plugins start none before
	// the first turn has ended.
	agentHost, _ := host.Find(s.Host)
	lacksWaiter := agentHost.Sessions.Activity != nil && r.Records.WaiterOf(s).Subscriber == ""
	if s.WakingOff || lacksWaiter {
		return rules.WakeBlocker{Reason: rules.WakingOff}
	}
	if until := r.pausedUntil(s, now); !until.IsZero() {
		return rules.WakeBlocker{Reason: rules.Paused, Until: until}
	}
	return rules.WakeBlocker{}
}

// Pause stops wake-ups, and returns the pause that is now in effect. If the agent has a longer
// pause already, nothing changes. Each waiter reads the pauses just before it would wake its
// session.
func (r *Registry) Pause(ctx context.Context, pause rules.Pause, now time.Time) (kept rules.Pause, err error) {
	err = r.Records.EditPauses(ctx, func(all rules.Pauses) rules.Pauses {
		all, kept = all.At(now).With(pause)
		return all
	})
	if err == nil && kept.Until.Equal(pause.Until) {
		r.Records.RecordEvent(history.Event{Kind: history.Paused, Agent: pause.Agent, Until: pause.Until})
	}
	return kept, pauseError(err)
}

// LiftPause ends the pause of an agent, or every pause if name is empty. It returns the ended
// pauses.
func (r *Registry) LiftPause(ctx context.Context, name string, now time.Time) (lifted rules.Pauses, err error) {
	if len(r.Pauses(now)) == 0 {
		return nil, nil
	}
	err = r.Records.EditPauses(ctx, func(all rules.Pauses) rules.Pauses {
		left := all.At(now).Without(name)
		lifted = slices.DeleteFunc(all.At(now), func(p rules.Pause) bool { return slices.Contains(left, p) })
		return left
	})
	if err != nil {
		return nil, pauseError(err)
	}
	for _, pause := range lifted {
		r.Records.RecordEvent(history.Event{Kind: history.Unpaused, Agent: pause.Agent})
	}
	return lifted, nil
}

// pauseError rewords an error of the store for a user who wanted to change a pause.
func pauseError(err error) error {
	if failed, ok := errors.AsType[*domain.Error](err); ok && failed.Code == domain.IO {
		return &domain.Error{Code: domain.IO, Text: "the pause cannot be stored", Err: failed.Err, Remedy: "run this outside any sandbox, or " + failed.Remedy}
	}
	return err
}

// SwitchWaking turns waking on or off for the open sessions for which concerns returns true. Their
// waiters keep running, so the change takes effect at once (WAKE-11).
func (r *Registry) SwitchWaking(ctx context.Context, on bool, concerns func(*Record) bool) (err error) {
	for _, s := range r.Living() {
		isOn := !s.WakingOff
		if isOn == on || s.Headless || !concerns(s) {
			continue
		}
		if failed := r.Edit(ctx, s, func(s *Record) error { s.WakingOff = !on; return nil }); failed != nil {
			err = errors.Join(err, failed)
		} else if on {
			r.Records.RecordEvent(history.Event{Kind: history.Unpaused, Agent: s.Name, Reason: history.ByInit})
		} else {
			r.Records.RecordEvent(history.Event{Kind: history.Paused, Agent: s.Name, Reason: history.ByInit})
		}
	}
	return err
}

// SetHooksRemoved records whether init has removed the hooks of the open and closed sessions for which
// concerns returns true (WAKE-9.3). It removes their last words, which no hook would replace or sweep.
func (r *Registry) SetHooksRemoved(ctx context.Context, removed bool, concerns func(*Record) bool) (err error) {
	for _, s := range r.Records.Sessions() {
		if s.HooksRemoved != removed && concerns(s) {
			r.Records.SetLastWords(s, rules.LastWords{})
			err = errors.Join(err, r.Edit(ctx, s, func(s *Record) error { s.HooksRemoved = removed; return nil }))
		}
	}

	for _, s := range r.Records.Closed() {
		if s.HooksRemoved == removed || !concerns(s) {
			continue
		}
		r.Records.SetLastWords(s, rules.LastWords{})
		err = errors.Join(err, r.Records.WithLock(ctx, func(context.Context) error {
			stored := r.Records.ClosedAs(s.Name)
			if stored == nil {
				return nil
			}
			stored.HooksRemoved = removed
			return r.Records.SaveClosed(stored)
		}))
	}
	return err
}

// CheckPausable returns an error if no session of this machine has had the name or role agent,
// because such a pause would stop nothing.
func (r *Registry) CheckPausable(agent string) error {
	if agent == "" || r.Records.ClosedAs(agent) != nil {
		return nil
	}

	open := map[string]bool{}
	for _, s := range r.Records.Sessions() {
		if s.Name == agent || s.Role == agent {
			return nil
		}
		open[s.Name] = true
	}
	if slices.ContainsFunc(r.Records.Closed(), func(s *Record) bool { return s.Role == agent }) {
		return nil
	}

	waiters, err := r.Records.Waiters() // some waiters have no session record
	if err != nil {
		return err
	}

	for _, waiter := range waiters {
		if waiter.Subscriber == agent {
			return nil
		}
	}

	remedy := "leave the name out to pause all sessions"
	if len(open) > 0 {
		remedy = "use one of " + strings.Join(slices.Sorted(maps.Keys(open)), ", ") + ", or " + remedy
	}
	return &domain.Error{Code: domain.NotFound, Text: fmt.Sprintf("no session on this machine is called %q", domain.Shorten(agent)), Remedy: remedy}
}

// AreAllHooksRemoved reports whether sessions are open, but init has removed the hooks of each.
func (r *Registry) AreAllHooksRemoved() bool {
	return r.AnyLiving(func(s *Record) bool { return s.HooksRemoved }) && !r.AnyLiving(func(s *Record) bool { return !s.HooksRemoved })
}
