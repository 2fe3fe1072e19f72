package service

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/session"
)

// Pause stops the wake-ups of an agent, or of all sessions if agent is empty. It returns the pause
// that is now in effect. keptLonger is true if an existing pause was kept, because it ends later
// than the requested one. Pause needs no database, so it also works during an outage of the server
// (WAKE-11).
func Pause(ctx context.Context, sessions *session.Registry, agent string, length time.Duration, now time.Time) (_ rules.Pause, keptLonger bool, err error) {
	if err := checkPausable(sessions, agent); err != nil {
		return rules.Pause{}, false, err
	}
	wanted := rules.Pause{Agent: agent, Until: now.Add(length).Round(time.Second).UTC()}
	kept, err := sessions.Pause(ctx, wanted, now)
	return kept, kept.Until.After(wanted.Until), err
}

// checkPausable returns an error if no session of this machine has had the name or role agent,
// because such a pause would stop nothing.
func checkPausable(sessions *session.Registry, agent string) error {
	if agent == "" || sessions.Records.ClosedAs(agent) != nil {
		return nil
	}
	open := map[string]bool{}
	for _, s := range sessions.Records.Sessions() {
		if s.Name == agent || s.Role == agent {
			return nil
		}
		open[s.Name] = true
	}
	if slices.ContainsFunc(sessions.Records.Closed(), func(s *session.Record) bool { return s.Role == agent }) {
		return nil
	}
	waiters, err := sessions.Records.Waiters() // some waiters have no session record
	for _, waiter := range waiters {
		if waiter.Subscriber == agent {
			return nil
		}
	}
	if err != nil {
		return err
	}
	remedy := "leave the name out to pause all sessions"
	if len(open) > 0 {
		remedy = "use one of " + strings.Join(slices.Sorted(maps.Keys(open)), ", ") + ", or " + remedy
	}
	return &domain.Error{Code: domain.NotFound, Text: fmt.Sprintf("no session on this machine is called %q", domain.Shorten(agent)), Remedy: remedy}
}
