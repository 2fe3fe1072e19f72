package service

import (
	"context"
	"time"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session"
)

// Pause stops the wake-ups of an agent, or of all sessions if agent is empty. It returns the pause
// that is now in effect. keptLonger is true if an existing pause was kept, because it ends later
// than the requested one. Pause needs no database, so it also works during an outage of the server
// (WAKE-11).
func Pause(ctx context.Context, sessions *session.Registry, agent string, length time.Duration, now time.Time) (_ rules.Pause, keptLonger bool, err error) {
	if err := sessions.CheckPausable(agent); err != nil {
		return rules.Pause{}, false, err
	}
	wanted := rules.Pause{Agent: agent, Until: now.Add(length).Round(time.Second).UTC()}
	kept, err := sessions.Pause(ctx, wanted, now)
	return kept, kept.Until.After(wanted.Until), err
}
