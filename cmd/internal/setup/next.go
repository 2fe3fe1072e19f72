package setup

import (
	"cmp"
	"context"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// NotOnPath describes the problem of a shell that does not find tundish. Mail then names the program's path,
// but guides and instructions do not.
const NotOnPath = "you and your agents run tundish, which is not on the PATH"

// stepsLeft returns what the user must still do before mail arrives and can be answered (SES-1).
func (plan *Plan) stepsLeft(ctx context.Context, outcomes []*Outcome) (steps []string) {
	r := plan.Request
	if _, err := exec.LookPath("tundish"); err != nil && (r.NamesSessions() || r.Allow == settings.On) {
		steps = append(steps, "add "+filepath.Dir(outcomes[0].After.Binary)+" to the PATH ("+NotOnPath+")")
	}
	watches := slices.ContainsFunc(outcomes, func(o *Outcome) bool { return watchesBuilds(o.After) })
	if watches {
		steps = append(steps, plan.deps.loginSteps(ctx, plan.deps.knownServers(r))...)
	}
	for _, o := range outcomes {
		if r.NamesSessions() {
			steps = append(steps, o.steps()...)
		} else { // the report for a role has the host's ManualSteps for the rest
			steps = append(steps, stepsFor(slices.Concat(o.After.SwitchedOff, o.Obstacles))...)
		}
	}
	return steps
}

// NeedsRestart reports whether init has changed the files of a working host. Its open sessions may not read them again
// (SES-1.12).
func (o *Outcome) NeedsRestart() bool {
	changesHost := func(change *settings.Change) bool { return !change.IsEmpty() && !change.IsRecord }
	return o.Usable() && slices.ContainsFunc(o.Applied, changesHost)
}

// steps returns what the user must do before the host runs all of its hooks, and its agents can answer.
func (o *Outcome) steps() []string {
	if len(o.VersionProblems) > 0 {
		return nil // no step would help
	}
	return stepsFor(slices.Concat(o.After.Findings, o.Obstacles))
}

// stepsFor returns the remedies of the findings that the user should act on, each with its reason.
func stepsFor(findings []settings.Finding) (steps []string) {
	for _, f := range findings {
		// An untrusted hook that delivers no mail is only a note, but the user should trust it too.
		if f.State == settings.Bad || f.Remedy == settings.TrustRemedy {
			steps = append(steps, f.Remedy+" ("+f.What+")")
		}
	}
	return steps
}

// Trial describes a test message that the user can send to see the setup work (SES-1). The message
// goes to the name that a session in this folder has or will get, so that sending it does not
// create an extra agent.
type Trial struct {
	Agent string
	// Start is the command that starts the session. It is empty if the session is open already.
	Start string
	// NeedsPrompt is true if the message does not wake the session, and arrives with the next prompt.
	NeedsPrompt bool
}

// trial returns a Trial for the host in which it is easiest for the user to try. It returns nil if
// no host can run its hooks.
func (plan *Plan) trial(ctx context.Context, outcomes []*Outcome) *Trial {
	usable := slices.DeleteFunc(slices.Clone(outcomes), func(o *Outcome) bool { return !o.Usable() })
	if len(usable) == 0 {
		return nil
	}
	best := slices.MinFunc(usable, func(a, b *Outcome) int { return a.trialEffort() - b.trialEffort() })

	db := plan.deps.Database
	sessions, folder := db.Sessions(), git.Worktree(plan.Request.Place.Folder)
	open := sessions.Living()
	i := slices.IndexFunc(open, func(s *session.Record) bool { return s.Host == best.Host.Name && s.Folder == folder && !s.Headless })
	if i >= 0 && best.Before.InPlace && best.Before.Wakes == best.After.Wakes { // the open session's hooks are equivalent to the new ones
		return &Trial{Agent: open[i].Name, NeedsPrompt: !best.After.Wakes}
	}

	stem := plan.deps.folderStem(ctx, folder, sessions.UserID())
	taken := func(name string) bool {
		return slices.ContainsFunc(open, func(s *session.Record) bool { return s.Name == name })
	}
	name := inbox.SessionName(stem, cmp.Or(best.Host.Sessions.ShortName, best.Host.Name), taken)
	return &Trial{Agent: name, Start: best.Host.Start, NeedsPrompt: !best.wakesAtStart()}
}

// trialEffort ranks the hosts for a trial. The lowest is best.
func (o *Outcome) trialEffort() (effort int) {
	switch {
	case !o.Host.Proven:
		effort = 3
	case len(o.steps()) > 0:
		effort = 2
	case !o.wakesAtStart():
		effort = 1
	}
	if _, err := exec.LookPath(o.Host.Start); err != nil {
		effort += 4 // only its folder was found, so the command would fail and leave the message unread
	}
	return effort
}

// wakesAtStart reports whether waiting mail wakes a new session of the host before its first prompt.
func (o *Outcome) wakesAtStart() bool {
	return o.After.Wakes && o.Host.ConnectsAtStart()
}

// folderStem returns the prefix of session names, such as app in app.claude, that
// [app.Internal.ReserveFolder] would give a folder. It reserves nothing. user is the user's id in the
// session records. If the database cannot be read, it returns the first choice, which is based on
// the folder's name alone.
func (d Deps) folderStem(ctx context.Context, folder, user string) string {
	identity := user + folder
	candidates := inbox.FolderStems(filepath.Base(folder), identity)
	stem := candidates[0]

	_, path, _ := d.Database.Configuration() // Apply has read it
	_ = d.Database.WithStore(ctx, path, nil, func(store service.Store) error {
		return store.View(ctx, func(tx storage.Reader) error {
			for _, candidate := range slices.Backward(candidates) {
				want := inbox.Reservation(candidate, identity)
				switch have, taken, err := tx.Subscription(want.Name); {
				case err != nil:
					return err
				case !taken:
					stem = candidate
				case have.Rules.Queue == want.Rules.Queue:
					stem = candidate
					return nil
				}
			}
			return nil
		})
	})
	return stem
}
