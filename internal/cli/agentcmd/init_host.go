package agentcmd

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/internal/agent"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/lib/address"
)

// initHost installs the hook (SETUP-1). It finds all errors that it can before it changes
// anything.
func initHost(env *cli.Env, cmd *cobra.Command, host agent.Host, place agent.Place, flags initFlags) error {
	plan, err := planHost(env, cmd, host, place, flags)
	if err != nil {
		return err
	}
	changes, name, before := plan.changes, plan.role, plan.before
	host, flags.wake = plan.host, plan.wakes
	if name != flags.as {
		host.Start = host.StartAs(flags.as)
	}
	var subscription subscription
	if !flags.print || flags.queue != "" || flags.recipe != "" { // --print asks nothing
		if subscription, err = subscriptionFor(cmd.Context(), env, flags); err != nil {
			return err
		}
	}
	if flags.print {
		return printPlans(env, place, changes, flags.as, subscription)
	}
	for _, change := range changes {
		if err := confirmChange(env, change, flags.yes); err != nil {
			return err
		}
	}
	inherits := false
	if !flags.alone {
		if err := subscribeFor(cmd.Context(), env, flags.as, &subscription); err != nil {
			return err
		}
		if inherits, err = inherit(cmd.Context(), env, host, name, before.Plugin != ""); err != nil {
			return err
		}
	}
	if flags.allow {
		if err := createDatabase(cmd.Context(), env); err != nil {
			return err
		}
	}
	if err := applyChanges(env, host, place, changes); err != nil {
		return err
	}
	tellInstalled(env, host, flags, name, before.Plugin, inherits)
	plan.noteOff(place, flags)
	for _, note := range plan.notes {
		env.Print("%s\n", note)
	}
	if flags.github {
		tellGitHub(cmd.Context(), env)
	}
	tellNext(env, host, place, flags, subscription, env.GlobalFlags())
	return nil
}

// tellInstalled says what the hook does. name is that in its command.
func tellInstalled(env *cli.Env, host agent.Host, flags initFlags, name, plugin string, inherits bool) {
	if flags.wake {
		env.Print("mail wakes idle sessions: each wake-up costs a request to the model, at most one every %s except for messages, and 60 an hour\n", flags.every)
	}
	if name != flags.as {
		env.Print("the hook is for %s, and for other agents in sessions with their names; to start %s:\n%s\n", cmp.Or(name, "sessions without a role"), flags.as, host.Start)
		env.Print("to give the hook itself to %s, add --replace\n", flags.as)
	}
	if plugin != "" {
		env.Print("the plugin %s delivers until this hook runs, and then leaves the mail to it\n", plugin)
	}
	if inherits {
		env.Print("sessions without a name are %s now, and also get what is sent to %s\n", name, host.Name)
	}
}

// applyChanges changes the files and prints what it did.
func applyChanges(env *cli.Env, host agent.Host, place agent.Place, changes []*agent.Change) error {
	for _, change := range changes {
		if err := change.Apply(); err != nil {
			return err
		}
		tellChange(env, change)
		noteShared(env, place, change)
	}
	if !host.Proven && !changes[0].Nothing() {
		env.Print("not proven: this follows the documentation of %s and was never seen to run\n", host.Title)
	}
	return nil
}

// printPlans prints what init would do.
func printPlans(env *cli.Env, place agent.Place, changes []*agent.Change, who string, wanted subscription) error {
	for _, change := range changes {
		if change.Quiet {
			continue
		}
		if err := printPlan(env, change); err != nil {
			return err
		}
		noteShared(env, place, change)
	}
	switch {
	case wanted.wanted:
		env.Note("%s would get the subscription %s, on the queue %s", who, wanted.name, wanted.queue)
	case wanted.name != "":
		env.Note("%s has a subscription on the queue %s already: %s", who, wanted.queue, wanted.name)
	}
	return nil
}

// printPlan prints the new file to standard output, and the difference to standard error.
// On a terminal it prints only the difference.
func printPlan(env *cli.Env, change *agent.Change) error {
	screen := cli.IsTerminal(env.Stdout)
	switch {
	case !screen:
		env.Print("%s", change.Text())
	case !change.Nothing():
		env.Print("%s would change:\n%s", change.Path, change.Diff())
	}
	if err := env.Flush(); err != nil {
		return err
	}
	if !screen {
		_, _ = io.WriteString(env.Stderr, change.Diff())
	}
	if change.Nothing() {
		env.Note("%s is like that already", change.Path)
	}
	for _, line := range effects(change) {
		env.Note("%s", line)
	}
	return nil
}

// effects returns what a change does besides its difference: new permissions, and the
// loss of edits by hand.
func effects(change *agent.Change) (lines []string) {
	if mode, changes := change.Mode(); changes {
		line := fmt.Sprintf("the permissions of %s become %o", change.Path, mode)
		if change.Private != "" {
			line += ": " + change.Private
		}
		lines = append(lines, line)
	}
	if change.Edited != "" {
		lines = append(lines, fmt.Sprintf("%s was changed by hand, which this takes back; a copy of it as it is will be in %s", change.Path, change.Edited))
	}
	return lines
}

// tellEdited prints where the copy of a file with edits by hand is.
func tellEdited(env *cli.Env, change *agent.Change) {
	if change.Edited != "" {
		env.Print("the file with the changes by hand: %s\n", change.Edited)
	}
}

// noteShared prints a note if a file in a repository gets paths of this machine.
func noteShared(env *cli.Env, place agent.Place, change *agent.Change) {
	if !place.Project || change.Nothing() || change.Quiet || change.Removes {
		return
	}
	if _, err := os.Stat(filepath.Join(place.Folder, ".git")); err == nil {
		env.Note("%s is in a git work tree and contains paths of this machine; a commit would share them", change.Path)
	}
}

// confirmChange prints a change, and asks for confirmation on a terminal.
func confirmChange(env *cli.Env, change *agent.Change, yes bool) error {
	if change.Nothing() || change.Quiet {
		return nil
	}
	env.Print("%s", change.Diff())
	for _, line := range effects(change) {
		env.Print("%s\n", line)
	}
	if err := env.Flush(); err != nil { // before the question
		return err
	}
	return env.Confirm(yes, "Change %s?", change.Path)
}

// tellChange prints what was changed.
func tellChange(env *cli.Env, change *agent.Change) {
	switch {
	case change.Quiet:
		return
	case change.Undoes, change.Removes:
		tellRemoved(env, change)
		return
	case change.Nothing():
		env.Print("the hook is in place already: %s\n", change.Path)
		return
	case change.Was != "":
		env.Print("the hook was for %s before\n", change.Was)
	}
	env.Print("wrote %s\n", change.Path)
	if change.Backup != "" {
		env.Print("the file as it was: %s\n", change.Backup)
	}
	tellEdited(env, change)
}

// tellNext prints what the user must still do, and how to see the first mail.
func tellNext(env *cli.Env, host agent.Host, place agent.Place, flags initFlags, subscription subscription, more []string) {
	if slices.ContainsFunc(more, func(flag string) bool { return address.Shown(flag) != flag }) {
		env.Note("the agent's mail has commands with USER in place of the role; so that the agent can run them, name the database in the configuration, not with --db")
	}
	for _, line := range host.After(place) {
		env.Print("%s\n", line)
	}
	words, sample := []string{"send", flags.as, "hello"}, "" // a filter may refuse what is published
	switch {
	case flags.alone:
		env.Print("to see whether mail would arrive: %s\n", host.Init(place, flags.as, more, "--check"))
		return
	case flags.recipe != "":
		words, sample = []string{"publish", subscription.queue}, agent.CommandLine("tundish", "recipes", flags.recipe)+" | "
	}
	env.Print("to see it work: %s%s && %s\n", sample, agent.Call(more, words...), host.Start)
}
