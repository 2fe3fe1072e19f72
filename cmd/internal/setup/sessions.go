package setup

import (
	"context"
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
)

// placeOf returns the place from which a session's host reads its settings. ok is false if the files that
// init has changed for a host are not among them.
func (plan *Plan) placeOf(s *session.Record, o *Outcome) (place settings.Place, ok bool) {
	place = plan.Request.Place
	if s.Host != o.Host.Name || place.Project && !strings.HasPrefix(s.Folder+"/", git.Worktree(place.Folder)+"/") {
		return place, false
	}
	place.Folder = s.Folder
	return place, true
}

// sessionsOfHooks returns the sessions that a change of a host's hooks concerns. What init takes away
// concerns the database of the old hooks, and what it adds concerns that of the new ones.
func (plan *Plan) sessionsOfHooks(o *Outcome, takesAway bool) *session.Registry {
	if takesAway {
		return plan.deps.DatabaseAt(o.Before.Flags).Sessions()
	}
	return plan.deps.Database.Sessions()
}

// switchWaking applies --wake, --wake=false and --remove to the sessions of a host that are already
// open. Their waiters would otherwise keep running, regardless of the host's new settings
// (WAKE-11).
func (plan *Plan) switchWaking(ctx context.Context, o *Outcome) {
	r := plan.Request
	turnsOff := o.Before.Wakes && (r.Remove || r.Wake == settings.Off)
	if !turnsOff && !o.Wakes {
		return
	}
	isAffected := func(open *session.Record) bool {
		place, ok := plan.placeOf(open, o)
		return ok && (!turnsOff || o.Host.StillWakes(place) == nil) // its project may have hooks of its own
	}
	if err := plan.sessionsOfHooks(o, turnsOff).SwitchWaking(ctx, !turnsOff, isAffected); err != nil {
		o.warn(fmt.Sprintf("waking could not be changed for the open sessions of %s, so restart them: %v", o.Host.Title, err))
	}
}

// recordHooks notes in the records of a host's sessions that their last hooks are gone, or back, so that
// status advises a prompt only if that brings mail (WAKE-9.3).
func (plan *Plan) recordHooks(ctx context.Context, o *Outcome) {
	removes := plan.Request.Remove
	if removes && o.Before.Absent() {
		return
	}
	isAffected := func(s *session.Record) bool {
		place, ok := plan.placeOf(s, o)
		return ok && (!removes || !o.Host.HasAnyHook(place))
	}
	if err := plan.sessionsOfHooks(o, removes).SetHooksRemoved(ctx, removes, isAffected); err != nil {
		o.warn(fmt.Sprintf("status may give outdated advice about the sessions of %s: %v", o.Host.Title, err))
	}
}
