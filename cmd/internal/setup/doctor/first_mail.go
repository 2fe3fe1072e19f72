package doctor

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/backlog"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/setup"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
)

// missingSession is a session's name for which mail waits, although no session has had that name.
type missingSession struct {
	name    string
	host    host.Host
	message int64 // one that its sender can take back; 0 if there is none
}

// findMissingSessions returns the sessions that have not connected to get their first mail (MSG-6.7). The usual cause
// is an agent that was started before init.
func findMissingSessions(ctx context.Context, in *app.Internal, agents []service.Agent) (missing []missingSession, err error) {
	for _, agent := range agents {
		agentHost, isSessionName := hostOfSessionName(agent.Name)
		hasConnected := agent.LastDelivery != 0 || agent.TakesPrompts() || agent.Wake.Waits || agent.Wake.HasPageOpen
		if !isSessionName || hasConnected || agent.Unread == 0 {
			continue
		}

		message, err := service.MessageToUnsend(ctx, in, agent.Name)
		if err != nil {
			return nil, err
		}
		missing = append(missing, missingSession{name: agent.Name, host: agentHost, message: message})
	}
	return missing, nil
}

// hostOfSessionName returns the host whose sessions get a name such as app.claude-2.
func hostOfSessionName(name string) (_ host.Host, isSessionName bool) {
	for _, h := range host.All() {
		if rules.StemOf(name, []string{cmp.Or(h.Sessions.ShortName, h.Name)}) != "" {
			return h, true
		}
	}
	return host.Host{}, false
}

// noteMissingSessions adds a note for each missing session, unless one of the findings reports its mail as late. Writing
// to an agent before you start it is no mistake.
func (d *diagnosis) noteMissingSessions(findings []service.Finding) {
	for _, missing := range d.missingSessions {
		isLate := slices.ContainsFunc(findings, func(f service.Finding) bool {
			return f.About == service.AboutBacklog && f.Weight == service.Wrong && f.Backlog.Reader == missing.name
		})
		if !isLate {
			d.add(service.AboutSession, settings.Note, "mail waits for "+missing.name+", but no session on this machine has had that name", d.startAdvice(missing))
		}
	}
}

// missingReader returns the reader of a backlog if that is a missing session.
func (d *diagnosis) missingReader(b backlog.Backlog) (_ missingSession, isMissing bool) {
	i := slices.IndexFunc(d.missingSessions, func(missing missingSession) bool { return missing.name == b.Reader })
	if i < 0 {
		return missingSession{}, false
	}
	return d.missingSessions[i], true
}

// startAdvice says how a missing session comes to exist.
func (d *diagnosis) startAdvice(missing missingSession) string {
	advice := "start or restart " + missing.host.Title + " in that agent's folder"
	if !missing.host.ConnectsAtStart() {
		advice += ", and type a first prompt"
	}
	if initLine := d.initLineIfUnhooked(missing.host); initLine != "" {
		advice = missing.host.Title + " has no hook here, so first run " + initLine + "; then " + advice
	}
	return advice + "; to see the names of your sessions, run " + d.commandLine("agents")
}

// initLineIfUnhooked returns the call of init for a host that has no hook in the user's files or the project's, or else "".
func (d *diagnosis) initLineIfUnhooked(agentHost host.Host) string {
	place, err := d.deps.Place()
	if err != nil {
		return "" // checkHosts reports it
	}
	h, err := setup.FindHost(agentHost.Name)
	if err != nil {
		return "" // init cannot set it up
	}

	for _, at := range []settings.Place{place.ForUser(), place.ForProject()} {
		if h.Path(at) == "" {
			continue
		}
		if report := h.Check(at, settings.Expected{}); !report.Absent() {
			return ""
		}
	}
	return d.commandLine("init", agentHost.Name)
}

// unsendAdvice returns a further clause of a remedy, or "" if no message can be taken back.
func (d *diagnosis) unsendAdvice(missing missingSession) string {
	if missing.message == 0 {
		return ""
	}
	id := strconv.FormatInt(missing.message, 10)
	return "; to take back message " + id + ", run " + d.commandLine("unsend", id)
}
