package agentcmd

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/agent"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/recipes"
)

// report prints how a host works after its changes.
func (s *setup) report(ctx context.Context, p *hostPlan) {
	if s.off("github", s.github) && slices.Contains(p.before.Recipes, recipes.Watch) {
		p.note("sessions no longer hear of their branches on GitHub")
	}
	if s.off("wake", s.wake) {
		if still := p.host.StillWakes(s.place); still != nil {
			p.note(still[0].What + "; " + still[0].Remedy)
		} else if p.before.Wakes {
			p.note("waking is off, also for the sessions that are open now")
		}
	}
	switch {
	case s.remove:
		s.reportRemoval(ctx, p.host, p.changes[0])
	case s.namesSessions():
		s.sumUp(p)
		if s.versionFits(ctx, p.host) {
			s.review(p)
		}
	default:
		s.reportRole(ctx, p)
		if s.versionFits(ctx, p.host) {
			s.tellNext(p)
		}
	}
}

// versionFits reports whether the installed host can run the hook, and warns if not.
func (s *setup) versionFits(ctx context.Context, host agent.Host) bool {
	problems := host.CheckVersion(ctx)
	for _, f := range problems {
		s.env.Note("%s; %s", f.What, f.Remedy)
	}
	return len(problems) == 0
}

// sumUp prints which files of a host were changed.
func (s *setup) sumUp(p *hostPlan) {
	var wrote, removed []string
	for _, change := range p.changes {
		switch path := strings.Replace(change.Path, s.place.Home+"/", "~/", 1); {
		case change.Nothing(), change.Quiet:
		case change.Removes:
			removed = append(removed, path)
		default:
			wrote = append(wrote, path)
		}
		if change.Edited != "" {
			p.note("your edits of what init wrote into " + filepath.Base(change.Path) + " are taken back; a copy is in " + change.Edited)
		}
	}
	if wrote != nil {
		s.env.Print("%s: wrote %s\n", p.host.Title, strings.Join(wrote, ", "))
	}
	if removed != nil {
		s.env.Print("%s: removed %s\n", p.host.Title, strings.Join(removed, ", "))
	} else if wrote == nil {
		s.env.Print("%s: in place already\n", p.host.Title)
	}
}

// review prints how hooks that name sessions work, and what still keeps them from running.
func (s *setup) review(p *hostPlan) {
	report := agent.Check(p.host, s.place, "")
	if report.Wakes {
		p.notes = slices.Insert(p.notes, 0, "mail wakes idle sessions"+p.host.WakesFrom()+"; "+wakeCost)
	} else if p.host.CanWakeAt(s.place) {
		p.notes = slices.Insert(p.notes, 0, "mail comes with the next prompt; to let it wake idle sessions, add --wake")
	}
	if role := p.before.Role(); role != "" {
		p.note("the mail of " + role + " now needs a session that starts with " + p.host.StartAs(role))
	}
	if p.before.Plugin != "" {
		p.note("the plugin " + p.before.Plugin + " leaves the mail to this hook")
	}
	for _, f := range report.Findings {
		if f.State == agent.Bad || f.Remedy == agent.TrustRemedy { // also for a new hook that delivers no mail
			p.note("to do: " + f.Remedy + " (" + f.What + ")")
		}
	}
	if !p.host.Proven {
		p.note("not proven: this follows its documentation, and was never seen to run")
	}
	for _, note := range p.notes {
		s.env.Print("  %s\n", domain.Escape(note))
	}
}

// tellSessions prints what holds for all hosts, and a command to try with the first.
func (s *setup) tellSessions(ctx context.Context, first *hostPlan) {
	s.env.Print("\neach session is named after its folder and its host; tundish agents lists them\n")
	if s.github || s.recipe == recipes.Watch {
		tellGitHub(ctx, s.env)
	}
	if s.byBranch() && s.recipe != recipes.Watch {
		s.env.Print("%s: an event goes to the session on its branch; to receive events, see tundish docs how-to-webhooks\n", s.recipe)
	} else if shared := first.subscription; shared.name != "" {
		s.env.Print("sessions share the subscription %s, on the queue %s\n", shared.name, domain.Escape(shared.queue))
	}
	s.env.Print("to see it work: %s && %s\n", s.env.CommandLine("send", first.host.Name, "hello"), first.host.Start)
}

// reportRole prints what the hook of a role does.
func (s *setup) reportRole(ctx context.Context, p *hostPlan) {
	if !p.host.Proven && !p.changes[0].Nothing() {
		s.env.Print("not proven: this follows the documentation of %s and was never seen to run\n", p.host.Title)
	}
	if p.wakes {
		s.env.Print("mail wakes idle sessions: each wake-up costs a request to the model, at most one every %s except for messages, and 60 an hour\n", s.every)
	}
	if p.role != s.as {
		p.host.Start = p.host.StartAs(s.as)
		s.env.Print("the hook is for %s, and for other agents in sessions with their names; to start %s:\n%s\n", cmp.Or(p.role, "sessions without a role"), s.as, p.host.Start)
		s.env.Print("to give the hook itself to %s, add --replace\n", s.as)
	}
	if plugin := p.before.Plugin; plugin != "" {
		s.env.Print("the plugin %s delivers until this hook runs, and then leaves the mail to it\n", plugin)
	}
	if p.inherits {
		s.env.Print("sessions without a name are %s now, and also get what is sent to %s\n", p.role, p.host.Name)
	}
	for _, note := range p.notes {
		s.env.Print("%s\n", note)
	}
	if s.github {
		tellGitHub(ctx, s.env)
	}
}

// tellNext prints what the user must still do, and how to see the role's first mail.
func (s *setup) tellNext(p *hostPlan) {
	more := s.env.GlobalFlags()
	if slices.ContainsFunc(more, func(flag string) bool { return address.Shown(flag) != flag }) {
		s.env.Note("the agent's mail has commands with USER in place of the role; so that the agent can run them, name the database in the configuration, not with --db")
	}
	for _, line := range p.host.After(s.place) {
		s.env.Print("%s\n", line)
	}
	words, sample := []string{"send", s.as, "hello"}, "" // a filter may refuse what is published
	switch {
	case s.alone:
		s.env.Print("to see whether mail would arrive: %s\n", p.host.Init(s.place, s.as, more, "--check"))
		return
	case s.recipe != "":
		words, sample = []string{"publish", p.subscription.queue}, agent.CommandLine("tundish", "recipes", s.recipe)+" | "
	}
	s.env.Print("to see it work: %s%s && %s\n", sample, agent.Call(more, words...), p.host.Start)
}

// reportRemoval prints what is left after the change that removed a hook: subscriptions, and
// the plugin.
func (s *setup) reportRemoval(ctx context.Context, host agent.Host, change *agent.Change) {
	if change.Nothing() {
		s.env.Print("no hook of tundish in %s\n", change.Path)
	} else if m, err := openMailbox(ctx, s.env, change.Flags); err != nil {
		s.env.Print("subscriptions stay\n")
	} else {
		for _, who := range change.Whose {
			for _, name := range m.of(who) {
				if inbox.MailboxOwner(name) != who {
					s.env.Print("%s still subscribes to %s; to end that: %s\n", who, name, agent.Call(change.Flags, "unsubscribe", name, "--as", who))
				}
			}
		}
	}
	if plugin, ok := host.Plugin(s.place); ok && host.Served(s.place) == "" {
		s.env.Print("the plugin %s delivers mail, for %s in sessions without a name; to remove it too: %s\n", plugin.ID, host.Name, plugin.Remove)
	}
}
