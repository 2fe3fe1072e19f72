package agentcmd

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/cli/inboxcmd"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/recipes"
	"github.com/tundish-go/tundish/internal/setup"
	"github.com/tundish-go/tundish/internal/setup/settings"
	"github.com/tundish-go/tundish/internal/shell"
)

// printReport prints what init has changed, and how each host works now.
func (c *initCall) printReport(ctx context.Context, report setup.Report) {
	c.env.Notes(report.Warnings)
	for _, o := range report.Hosts {
		c.printChanges(o)
		c.env.Notes(o.Warnings)
		for _, f := range o.VersionProblems {
			c.env.Note("%s; %s", f.What, f.Remedy)
		}

		switch usable := len(o.VersionProblems) == 0; {
		case !o.Complete:
		case c.request.Remove:
			c.printRemains(o)
		case c.request.NamesSessions():
			c.printFileSummary(o)
			if usable {
				c.printHostNotes(o)
			}
		default:
			c.printRole(ctx, o)
			if usable {
				c.printNextSteps(o)
			}
		}
	}
}

// printChanges prints each change of a host. For hooks that name sessions, sumUp does that in one line.
func (c *initCall) printChanges(o *setup.Outcome) {
	detailed := !c.request.NamesSessions()
	if done := o.Subscribed; done != nil && detailed {
		inboxcmd.PrintSubscribed(c.env, o.Subscription.Name, o.Subscription.Subscriber, done.Subscribed)
		if done.Rules.Template == "" { // the rules of a recipe would fill the screen
			c.env.Print("rules: %s\n", done.Rules.JSON())
		}
		c.env.Notes(done.Notes)
	}
	for _, change := range o.Applied {
		if detailed {
			c.printChange(change)
		}
		c.noteShared(change)
	}
}

// printGitHub says what --github does, and what it still needs (WATCH-1).
func printGitHub(ctx context.Context, env *cli.Env) {
	env.Print("each session hears of builds and reviews on its branch; %s\n", setup.GitHubCost)
	if !setup.HasGitHubLogin(ctx, env.Getenv) {
		env.Print("  to do: run gh auth login, or set GH_TOKEN (no login for GitHub was found)\n")
	}
}

// printFileSummary prints which files of a host were changed.
func (c *initCall) printFileSummary(o *setup.Outcome) {
	var wrote, removed []string
	for _, change := range o.Changes {
		switch path := strings.Replace(change.Path, c.request.Place.Home+"/", "~/", 1); {
		case change.IsEmpty(), change.Quiet:
		case change.Removes:
			removed = append(removed, path)
		default:
			wrote = append(wrote, path)
		}
		if change.EditedCopy != "" {
			o.Notes = append(o.Notes, "your edits of what init wrote into "+filepath.Base(change.Path)+" are taken back; a copy is in "+change.EditedCopy)
		}
	}
	if wrote != nil {
		c.env.Print("%s: wrote %s\n", o.Host.Title, strings.Join(wrote, ", "))
	}
	if removed != nil {
		c.env.Print("%s: removed %s\n", o.Host.Title, strings.Join(removed, ", "))
	} else if wrote == nil {
		c.env.Print("%s: in place already\n", o.Host.Title)
	}
}

// printHostNotes prints how hooks that name sessions work, and what still keeps them from running.
func (c *initCall) printHostNotes(o *setup.Outcome) {
	if o.After.Wakes {
		o.Notes = slices.Insert(o.Notes, 0, "mail wakes idle sessions"+o.Host.WakesFrom()+"; "+setup.WakeCost)
	} else if o.Host.CanWakeAt(c.request.Place) {
		o.Notes = slices.Insert(o.Notes, 0, "mail comes with the next prompt; to let it wake idle sessions, add --wake")
	}
	if role := o.Before.Role(); role != "" {
		o.Notes = append(o.Notes, "the mail of "+role+" now needs a session that starts with "+o.Host.StartAs(role))
	}
	if o.Before.Plugin != "" {
		o.Notes = append(o.Notes, "the plugin "+o.Before.Plugin+" leaves the mail to this hook")
	}
	for _, f := range o.After.Findings {
		if f.State == settings.Bad || f.Remedy == settings.TrustRemedy { // also for a new hook that delivers no mail
			o.Notes = append(o.Notes, "to do: "+f.Remedy+" ("+f.What+")")
		}
	}
	if !o.Host.Proven {
		o.Notes = append(o.Notes, "not proven: this follows its documentation, and was never seen to run")
	}
	for _, note := range o.Notes {
		c.env.Print("  %s\n", domain.Escape(note))
	}
}

// printClosing prints what holds for all hosts, and a command to try with the first.
func (c *initCall) printClosing(ctx context.Context, first *setup.HostPlan) {
	c.env.Print("\neach session is named after its folder and its host; tundish agents lists them\n")
	if c.request.GitHub == settings.On || c.request.Recipe == recipes.Watch {
		printGitHub(ctx, c.env)
	}
	if c.request.ByBranch() && c.request.Recipe != recipes.Watch {
		c.env.Print("%s: an event goes to the session on its branch; to receive events, see tundish docs how-to-webhooks\n", c.request.Recipe)
	} else if shared := first.Subscription; shared.Name != "" {
		c.env.Print("sessions share the subscription %s, on the queue %s\n", shared.Name, domain.Escape(shared.Queue))
	}
	c.env.Print("to see it work: %s && %s\n", c.env.CommandLine("send", first.Host.Name, "hello"), first.Host.Start)
}

// printRole prints what the hook of a role does.
func (c *initCall) printRole(ctx context.Context, o *setup.Outcome) {
	if !o.Host.Proven && !o.Changes[0].IsEmpty() {
		c.env.Print("not proven: this follows the documentation of %s and was never seen to run\n", o.Host.Title)
	}
	if o.Wakes {
		c.env.Print("mail wakes idle sessions: each wake-up costs a request to the model, at most one every %s except for messages, and 60 an hour\n", c.every)
	}
	if o.Role != c.request.Role {
		o.Host.Start = o.Host.StartAs(c.request.Role)
		c.env.Print("the hook is for %s, and for other agents in sessions with their names; to start %s:\n%s\n", cmp.Or(o.Role, "sessions without a role"), c.request.Role, o.Host.Start)
		c.env.Print("to give the hook itself to %s, add --replace\n", c.request.Role)
	}
	if plugin := o.Before.Plugin; plugin != "" {
		c.env.Print("the plugin %s delivers until this hook runs, and then leaves the mail to it\n", plugin)
	}
	if o.Inherits {
		c.env.Print("sessions without a name are %s now, and also get what is sent to %s\n", o.Role, o.Host.Name)
	}
	for _, note := range o.Notes {
		c.env.Print("%s\n", note)
	}
	if c.request.GitHub == settings.On {
		printGitHub(ctx, c.env)
	}
}

// printNextSteps prints what the user must still do, and how to see the role's first mail.
func (c *initCall) printNextSteps(o *setup.Outcome) {
	more := c.env.GlobalFlags()
	if slices.ContainsFunc(more, func(flag string) bool { return address.Shown(flag) != flag }) {
		c.env.Note("the agent's mail has commands with USER in place of the role; so that the agent can run them, name the database in the configuration, not with --db")
	}
	for _, line := range o.Host.ManualSteps(c.request.Place, o.Wakes) {
		c.env.Print("%s\n", line)
	}
	words, sample := []string{"send", c.request.Role, "hello"}, "" // a filter may refuse what is published
	switch {
	case c.request.NoSubscribe:
		c.env.Print("to see whether mail would arrive: %s\n", o.Host.InitLine(c.request.Place, c.request.Role, more, "--check"))
		return
	case c.request.Recipe != "":
		words, sample = []string{"publish", o.Subscription.Queue}, shell.Join("tundish", "recipes", c.request.Recipe)+" | "
	}
	c.env.Print("to see it work: %s%s && %s\n", sample, shell.Call(more, words...), o.Host.Start)
}

// printRemains prints what is left after a removal: subscriptions, and the plugin.
func (c *initCall) printRemains(o *setup.Outcome) {
	removal, left := o.Changes[0], o.Remains
	if removal.IsEmpty() {
		c.env.Print("no hook of tundish in %s\n", removal.Path)
	}
	for _, kept := range o.KeptInstructions {
		c.env.Print("the instructions in %s stay, because the file is shared with %s\n", kept.Path, kept.Readers)
	}
	if left.Unknown {
		c.env.Print("subscriptions stay\n")
	}
	for _, b := range left.Bindings {
		unsubscribe := shell.Call(removal.Flags, "unsubscribe", b.Subscription, "--as", b.Subscriber)
		c.env.Print("%s still subscribes to %s; to end that: %s\n", b.Subscriber, b.Subscription, unsubscribe)
	}
	if left.Plugin.ID != "" {
		c.env.Print("the plugin %s delivers mail, for %s in sessions without a name; to remove it too: %s\n", left.Plugin.ID, o.Host.Name, left.Plugin.Remove)
	}
}
