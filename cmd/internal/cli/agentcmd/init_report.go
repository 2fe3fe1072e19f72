package agentcmd

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/cli/inboxcmd"
	"github.com/tundish-go/tundish/cmd/internal/recipes"
	"github.com/tundish-go/tundish/cmd/internal/setup"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain"
)

// printReport prints what init has changed, and how each host works now.
func (c *initCall) printReport(report setup.Report) {
	c.env.Notes(report.Warnings)
	for _, o := range report.Hosts {
		c.printChanges(o)
		c.env.Notes(o.Warnings)
		for _, f := range o.VersionProblems {
			c.env.Note("%s; %s", f.What, f.Remedy)
		}

		switch {
		case !o.Complete:
		case c.request.Remove:
			c.printRemains(o)
		case c.request.NamesSessions():
			c.printFileSummary(o)
			if len(o.VersionProblems) == 0 {
				c.printHostNotes(o)
			}
		default:
			c.printRole(o)
			if len(o.VersionProblems) == 0 {
				c.printNextSteps(o)
			}
		}
	}
}

// printChanges prints each change that init has made for a host. If the hooks were installed
// without a role (--as), it prints only the warnings of noteShared, and printFileSummary lists the
// files.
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

// printFileSummary prints which files of a host were changed.
func (c *initCall) printFileSummary(o *setup.Outcome) {
	var wrote, removed []string
	for _, change := range o.Changes {
		switch path := strings.Replace(change.Path, c.request.Place.Home+"/", "~/", 1); {
		case change.IsEmpty(), change.IsRecord:
		case change.Removes:
			removed = append(removed, path)
		default:
			wrote = append(wrote, path)
		}
		if change.EditedCopy != "" {
			o.Notes = append(o.Notes, "your edits of tundish's entries in "+filepath.Base(change.Path)+" were overwritten; a copy is in "+change.EditedCopy)
		}
	}

	if wrote != nil {
		c.printLine(o.Host.Title + ": wrote " + strings.Join(wrote, ", "))
	}
	if removed != nil {
		c.env.Print("%s: removed %s\n", o.Host.Title, strings.Join(removed, ", "))
	} else if wrote == nil {
		c.env.Print("%s: in place already\n", o.Host.Title)
	}
}

// printHostNotes prints how mail will reach the sessions of a host, and anything that still keeps
// its hooks from running. It is for hooks that were installed without a role (--as).
func (c *initCall) printHostNotes(o *setup.Outcome) {
	switch {
	case !o.Usable(): // the closing says what to do
	case o.After.Wakes:
		o.Notes = slices.Insert(o.Notes, 0, "mail wakes idle sessions"+o.Host.WakeCondition()+"; "+setup.WakeCost)
	case o.Host.CanWakeAt(c.request.Place):
		o.Notes = slices.Insert(o.Notes, 0, "mail comes with the next prompt; to let it wake idle sessions, add --wake")
	}

	if role := o.Before.Role(); role != "" {
		o.Notes = append(o.Notes, "to get the mail of "+role+", now start a session with "+o.Host.StartAs(role))
	}
	if o.Before.Plugin != "" {
		o.Notes = append(o.Notes, "the plugin "+o.Before.Plugin+" leaves the mail to this hook")
	}
	if !o.Host.Proven {
		o.Notes = append(o.Notes, "untested: this setup follows the host's documentation, but has never been run with the host")
	}

	for _, note := range o.Notes {
		c.printLine("  " + note)
	}
}

// hearsOfBuilds returns the line that says what --watch does, and which servers it reads.
func (c *initCall) hearsOfBuilds() string {
	const hears = "each session hears of builds and reviews on its branch; while sessions are open, tundish reads "
	if others := c.deps.OtherServers(c.request); len(others) > 0 {
		return hears + strings.Join(others, ", ") + " with your login there, and likewise github.com"
	}
	return hears + "GitHub with GH_TOKEN or your gh login"
}

// printClosing prints the end of init's report: the facts that apply to all hosts, the steps that
// the user must still take, and a command with which to try the setup (SES-1).
func (c *initCall) printClosing(report setup.Report) {
	r := c.request
	if r.NamesSessions() {
		c.env.Print("\neach session is named after its folder and its host; tundish agents lists them\n")
		if r.Watch == settings.On || r.Recipe == recipes.Watch {
			c.printLine(c.hearsOfBuilds())
		}
		if r.ByBranch() && r.Recipe != recipes.Watch {
			c.printLine(r.Recipe + ": an event goes to the session on its branch; to receive events, see tundish docs webhooks")
		} else if shared := report.Hosts[0].Subscription; shared.Name != "" {
			c.printLine("sessions share the subscription " + shared.Name + ", on the queue " + shared.Queue)
		}
	}
	if report.KeepsAwake {
		c.printLine("this machine stays awake while agents work or wait for checks, unless its lid is closed; " +
			"to turn that off, set watch.keep_awake to false")
	}
	if report.NotifyFile != "" {
		c.printLine("wrote " + report.NotifyFile + "; tundish doctor sends a test notification")
	}
	for _, kept := range report.KeptSettings {
		c.printLine(kept.Key + " stays in " + kept.File + "; delete it there if you no longer want it")
	}

	if !r.Remove && slices.ContainsFunc(report.Hosts, (*setup.Outcome).NeedsRestart) {
		c.printLine("restart any agent that is already open, so that it gets these changes")
	}
	for _, step := range report.ToDo {
		c.printLine("to do: " + step)
	}
	if c.suggestsLogin {
		c.env.Print("to hear of builds: run gh auth login, and then %s\n", c.env.CommandLine(c.githubInit()...))
		c.printLine("  for GitLab or Gitea, log in with glab or tea, and pass --gitlab SERVER or --gitea SERVER")
	}

	for _, o := range report.Hosts {
		if r.Role != "" && !r.Remove && o.Usable() {
			c.printRoleTrial(o)
		}
	}
	if trial := report.Trial; trial != nil {
		line := c.env.CommandLine("send", trial.Agent, "Say hello.")
		if trial.Start != "" {
			line += " && " + trial.Start
		}
		if trial.NeedsPrompt {
			c.env.Print("the agent gets the message below with your next prompt, so type one\n")
		}
		c.env.Print("to see it work: %s\n", line)
	}
}

// githubInit returns the arguments of the init command that adds GitHub to this setup. They include
// --watch, because the question of a plain init is unsuitable once the hosts are set up: pressing
// Enter would turn on nothing, and answering yes would also grant permissions.
func (c *initCall) githubInit() []string {
	words := []string{"init"}
	if c.request.Host != "" {
		words = append(words, c.request.Host)
	}
	if c.project {
		words = append(words, "--project")
	}
	return append(words, "--watch")
}

// printLine prints a line of the report. On a terminal it breaks the line between words, and writes ~ for the
// home folder.
func (c *initCall) printLine(line string) {
	line = domain.Escape(line)
	if !c.env.IsScreen(c.env.Stdout) {
		c.env.Print("%s\n", line)
		return
	}
	c.env.Print("%s", wrap(strings.ReplaceAll(line, " "+c.request.Place.Home+"/", " ~/"), "    "))
}

// printRole prints what the hook of a role does.
func (c *initCall) printRole(o *setup.Outcome) {
	if !o.Host.Proven && !o.Changes[0].IsEmpty() {
		c.env.Print("untested: this setup follows the documentation of %s, but has never been run with it\n", o.Host.Title)
	}
	if o.Wakes && o.Usable() {
		exempt := "messages, builds and reviews"
		if c.given("every") { // WAKE-6.2
			exempt = "messages"
		}
		c.env.Print("mail wakes idle sessions: each wake-up costs a request to the model, at most one every %s except for %s, and 60 an hour\n", c.every, exempt)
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
	if c.request.Watch == settings.On {
		c.env.Print("%s\n", c.hearsOfBuilds())
	}
}

// printNextSteps prints what the user must still do before the hook of a role runs.
func (c *initCall) printNextSteps(o *setup.Outcome) {
	for _, line := range o.Host.ManualSteps(c.request.Place) {
		c.env.Print("%s\n", line)
	}
}

// printRoleTrial prints a command with which the user can see a role get its first mail.
func (c *initCall) printRoleTrial(o *setup.Outcome) {
	more := c.env.GlobalFlags()
	// Prefer a message to a published item, which the subscription's filter might reject.
	words, sample := []string{"send", c.request.Role, "hello"}, ""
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
