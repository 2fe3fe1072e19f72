package agentcmd

import (
	"context"
	"strings"

	"github.com/tundish-go/tundish/internal/session"
	"github.com/tundish-go/tundish/internal/session/git"
)

// switchWaking applies --wake, --wake=false and --remove to the open sessions of a host. Their waiters
// run on, whatever the host's settings say now (WAKE-11).
func (s *setup) switchWaking(ctx context.Context, p *hostPlan) {
	turnsOff := p.before.Wakes && (s.remove || s.off("wake", s.wake))
	if !turnsOff && !p.wakes {
		return
	}
	concerns := func(open *session.Record) bool {
		inScope := !s.place.Project || strings.HasPrefix(open.Folder+"/", git.Worktree(s.place.Folder)+"/")
		if open.Host != p.host.Name || !inScope {
			return false
		}
		place := s.place
		place.Folder = open.Folder
		return !turnsOff || p.host.StillWakes(place) == nil // its project may have hooks of its own
	}
	if err := s.env.WithFlags(p.before.Flags).Sessions().SwitchWaking(ctx, !turnsOff, concerns); err != nil {
		s.env.Note("restart the open sessions of %s, which keep their waking as it was: %v", p.host.Title, err)
	}
}
