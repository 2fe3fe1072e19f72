package polling

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/session/process"
)

// lookInterval is the least time between two starts by StartLook.
const lookInterval = 5 * time.Minute

// StartLook polls the branches of closed sessions once, in the background, unless the poller runs or a
// look has begun within five minutes. command does that poll. StartLook reports whether it has
// started a look (WATCH-14.6).
func (p Supervisor) StartLook(ctx context.Context, command []string) bool {
	store := p.sessions.Records
	if len(store.ClosedPushes().Recent(time.Now().Unix())) == 0 || p.PollerPID() != 0 || !store.ClaimLook(ctx, lookInterval) {
		return false
	}
	return process.Spawn(ctx, p.sessions.Lookup, command, p.sessions.Home, nil) == nil
}
