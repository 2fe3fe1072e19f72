package agentcmd

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/agent"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/recipes"
	"github.com/tundish-go/tundish/ports/storage"
)

// initSessions installs hooks that give each session a name of its own (SES-1). It finds all
// errors that it can before it changes anything.
func initSessions(env *cli.Env, cmd *cobra.Command, hosts []agent.Host, place agent.Place, flags initFlags) (err error) {
	if flags.byBranch() && flags.name != "" {
		return cli.Usage("leave it out, or add --as WHO", "--name has no meaning for %s, which gets a subscription for each branch", flags.recipe)
	}
	shared := make([]subscription, len(hosts))
	for i, host := range hosts {
		if _, err := hookRole(env, agent.Check(host, place, ""), flags); err != nil {
			return err
		}
		if shared[i], err = sharedSubscription(cmd.Context(), env, host, flags); err != nil {
			return err
		}
	}
	flags.ask(env, cmd, hosts, place)
	plans := make([]*hostPlan, len(hosts))
	for i, host := range hosts {
		if plans[i], err = planHost(env, cmd, host, place, flags); err != nil {
			return err
		}
	}
	for i, plan := range plans {
		if flags.print {
			err = printPlans(env, place, plan.changes, plan.host.Name, shared[i])
		} else {
			err = plan.install(cmd.Context(), env, place, flags, shared[i])
		}
		if err != nil {
			return err
		}
	}
	if !flags.print {
		tellSessions(cmd.Context(), env, hosts[0], flags, shared[0])
	}
	return nil
}

// sharedSubscription returns the subscription of the role that all sessions of a host read.
func sharedSubscription(ctx context.Context, env *cli.Env, host agent.Host, flags initFlags) (subscription, error) {
	if flags.queue+flags.recipe == "" || flags.byBranch() {
		return subscription{}, nil
	}
	flags.as = host.Name
	s, err := subscriptionFor(ctx, env, flags)
	s.rules.Share, s.quiet = inbox.One, true
	return s, err
}

// ask asks on a terminal about what neither a flag nor an earlier run has settled.
func (f *initFlags) ask(env *cli.Env, cmd *cobra.Command, hosts []agent.Host, place agent.Place) {
	ask := func(flag string, answer *bool, question string, settled func(agent.Host) bool) {
		open := func(h agent.Host) bool { return !settled(h) }
		if env.CanAsk() && !f.yes && !f.print && !cmd.Flags().Changed(flag) && slices.ContainsFunc(hosts, open) {
			*answer = env.Confirm(false, "%s", question) == nil
		}
	}
	ask("wake", &f.wake, "May mail wake idle agents (--wake: "+wakeCost+")?", func(h agent.Host) bool {
		return !h.CanWakeAt(place) || agent.Check(h, place, "").Wakes
	})
	ask("allow", &f.allow, "May agents answer unattended (--allow: "+allowCost+")?", func(h agent.Host) bool {
		return !h.CanAllow(place) || h.Allowed(place)
	})
	loggedIn := sync.OnceValue(func() bool { return hasGitHubLogin(cmd.Context(), env) })
	ask("github", &f.github, "Should agents hear of builds and reviews on their branches (--github: "+githubCost+")?", func(h agent.Host) bool {
		return slices.Contains(agent.Check(h, place, "").Recipes, recipes.Watch) || !loggedIn()
	})
}

// createDatabase creates the database, since a sandbox can only open a folder that exists.
func createDatabase(ctx context.Context, env *cli.Env) error {
	_, path, err := env.Configuration()
	if err != nil {
		return err
	}
	return env.WithStore(ctx, path, env.Warn, func(store cli.Store) error {
		if there, err := env.Exists(ctx); there || err != nil {
			return err
		}
		return store.Update(ctx, func(storage.Writer) error { return nil })
	})
}

// install makes the changes, and prints a few lines about them.
func (p *hostPlan) install(ctx context.Context, env *cli.Env, place agent.Place, flags initFlags, shared subscription) error {
	err := createDatabase(ctx, env)
	if err == nil && shared.wanted {
		err = subscribeFor(ctx, env, p.host.Name, &shared)
	}
	if err != nil {
		return err
	}
	var wrote, removed []string
	for _, change := range p.changes {
		if err := change.Apply(); err != nil {
			return err
		}
		switch path := strings.Replace(change.Path, place.Home+"/", "~/", 1); {
		case change.Nothing(), change.Quiet:
		case change.Removes:
			removed = append(removed, path)
		default:
			wrote = append(wrote, path)
		}
		if change.Edited != "" {
			p.note("your edits of the hook were replaced; a copy is in " + change.Edited)
		}
		noteShared(env, place, change)
	}
	if wrote != nil {
		env.Print("%s: wrote %s\n", p.host.Title, strings.Join(wrote, ", "))
	}
	if removed != nil {
		env.Print("%s: removed %s\n", p.host.Title, strings.Join(removed, ", "))
	} else if wrote == nil {
		env.Print("%s: in place already\n", p.host.Title)
	}
	p.noteOff(place, flags)
	p.review(place)
	for _, note := range p.notes {
		env.Print("  %s\n", domain.Escape(note))
	}
	return nil
}

// review notes how the installed hook works, and what still keeps it from running.
func (p *hostPlan) review(place agent.Place) {
	report := agent.Check(p.host, place, "")
	if report.Wakes {
		p.notes = slices.Insert(p.notes, 0, "mail wakes idle sessions"+p.host.WakesFrom()+"; "+wakeCost)
	} else if p.host.CanWakeAt(place) {
		p.notes = slices.Insert(p.notes, 0, "mail comes with the next prompt; to let it wake idle sessions, add --wake")
	}
	if role := p.before.Role(); role != "" {
		p.note("the mail of " + role + " now needs a session that starts with " + p.host.StartAs(role))
	}
	if p.before.Plugin != "" {
		p.note("the plugin " + p.before.Plugin + " leaves the mail to this hook")
	}
	for _, f := range report.Findings {
		if f.State == agent.Bad {
			p.note("to do: " + f.Remedy + " (" + f.What + ")")
		}
	}
	if !p.host.Proven {
		p.note("not proven: this follows its documentation, and was never seen to run")
	}
}

// tellSessions prints what holds for all hosts, and a command to try.
func tellSessions(ctx context.Context, env *cli.Env, first agent.Host, flags initFlags, shared subscription) {
	env.Print("\neach session is named after its folder and its host; tundish agents lists them\n")
	if flags.github || flags.recipe == recipes.Watch {
		tellGitHub(ctx, env)
	}
	if flags.byBranch() && flags.recipe != recipes.Watch {
		env.Print("%s: an event goes to the session on its branch; to receive events, see tundish docs how-to-webhooks\n", flags.recipe)
	} else if shared.name != "" {
		env.Print("sessions share the subscription %s, on the queue %s\n", shared.name, domain.Escape(shared.queue))
	}
	env.Print("to see it work: %s && %s\n", env.CommandLine("send", first.Name, "hello"), first.Start)
}

func titles(hosts []agent.Host) string {
	var all []string
	for _, host := range hosts {
		all = append(all, host.Title)
	}
	return strings.Join(all, ", ")
}
