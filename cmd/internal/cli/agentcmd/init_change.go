package agentcmd

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/setup"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
)

// preview prints what init would do.
func (c *initCall) preview(plan *setup.Plan) error {
	for _, p := range plan.Hosts {
		for _, change := range p.Changes {
			if change.IsRecord {
				continue
			}
			if err := previewChange(c.env, change); err != nil {
				return err
			}
			c.noteShared(change)
		}

		switch sub := p.Subscription; {
		case sub.New:
			c.env.Note("%s would get the subscription %s, on the queue %s", sub.Subscriber, sub.Name, sub.Queue)
		case sub.Name != "":
			c.env.Note("%s has a subscription on the queue %s already: %s", sub.Subscriber, sub.Queue, sub.Name)
		}
	}
	return nil
}

// previewChange prints the new file to standard output, and the diff to standard error. On a terminal it
// prints only the diff. So it does for a companion, because the output may be saved as the file of hooks.
func previewChange(env *cli.Env, change *settings.Change) error {
	screen := env.IsScreen(env.Stdout)
	switch {
	case !screen && !change.IsCompanion:
		env.Print("%s", change.Text())
	case screen && !change.IsEmpty():
		env.Print("%s would change:\n%s", change.Path, change.Diff())
	}
	if err := env.Flush(); err != nil {
		return err
	}

	if !screen {
		_, _ = io.WriteString(env.Stderr, env.EscapeForTerminal(env.Stderr, change.Diff()))
	}

	if change.IsEmpty() {
		env.Note("%s needs no change", change.Path)
	}
	for _, line := range sideEffects(change) {
		env.Note("%s", line)
	}
	return nil
}

// sideEffects describes what a change does that its diff does not show: changing the file's
// permissions, and overwriting the user's manual edits.
func sideEffects(change *settings.Change) (lines []string) {
	if mode, changes := change.Mode(); changes {
		line := fmt.Sprintf("the permissions of %s become %o", change.Path, mode)
		if change.WhyPrivate != "" {
			line += ": " + change.WhyPrivate
		}
		lines = append(lines, line)
	}
	if change.EditedCopy != "" {
		lines = append(lines, fmt.Sprintf("%s was changed by hand, which this takes back; a copy of it as it is will be in %s", change.Path, change.EditedCopy))
	}
	return lines
}

// noteShared warns if a change writes paths of this machine into a file in a git repository,
// because a commit would share them.
func (c *initCall) noteShared(change *settings.Change) {
	if !c.project || c.request.Remove || change.IsEmpty() || change.IsRecord || change.Removes {
		return
	}
	if _, err := os.Stat(filepath.Join(c.request.Place.Folder, ".git")); err == nil {
		c.env.Note("%s is in a git work tree and contains paths of this machine; a commit would share them", change.Path)
	}
}

// confirmChange prints a change, and asks for confirmation on a terminal.
func confirmChange(env *cli.Env, change *settings.Change, yes bool) error {
	if change.IsEmpty() || change.IsRecord {
		return nil
	}
	env.Print("%s", change.Diff())
	for _, line := range sideEffects(change) {
		env.Print("%s\n", line)
	}
	if err := env.Flush(); err != nil { // before the question
		return err
	}
	return env.Confirm(yes, "Change %s?", change.Path)
}

// printChange prints what happened to a file.
func (c *initCall) printChange(change *settings.Change) {
	switch {
	case change.IsRecord && !c.request.Remove:
	case c.request.Remove, change.Undoes, change.Removes:
		printRemoved(c.env, change)
	case change.IsEmpty():
		c.env.Print("the hook is in place already: %s\n", change.Path)
	default:
		if change.EarlierSubscriber != "" {
			c.env.Print("the hook was for %s before\n", change.EarlierSubscriber)
		}
		c.env.Print("wrote %s\n", change.Path)
		if change.Backup != "" {
			c.env.Print("the file as it was: %s\n", change.Backup)
		}
	}

	if change.EditedCopy != "" {
		c.env.Print("the file with the changes by hand: %s\n", change.EditedCopy)
	}
}

// printRemoved prints what was taken out of a file.
func printRemoved(env *cli.Env, change *settings.Change) {
	switch {
	case change.IsEmpty(), change.IsRecord:
	case change.Removes && change.EditedCopy != "":
		env.Print("removed %s\n", change.Path)
	case change.Removes:
		env.Print("removed %s, which held nothing else\n", change.Path)
	case change.Backup != "":
		env.Print("%s is as it was before, to the byte; %s is gone\n", change.Path, change.Backup)
	case change.Subscribers == nil:
		env.Print("took the settings of tundish out of %s\n", change.Path)
	default:
		env.Print("took the hook out of %s\n", change.Path)
	}

	for _, note := range change.Notes {
		env.Print("%s\n", note)
	}
	if change.KeptBackup != "" && !change.IsEmpty() {
		env.Print("it was edited since, so that the copy of the file as it was before stays: %s\n", change.KeptBackup)
	}
}

// confirm shows each change to a file, and asks for confirmation on a terminal. There are two
// exceptions. With --remove and no HOST, it asks once for all hosts. When init installs hooks
// without a role (--as), it shows and asks nothing.
func (c *initCall) confirm(plan *setup.Plan) error {
	if c.request.NamesSessions() {
		return nil
	}
	if c.request.Remove && c.request.Host == "" {
		var titles []string
		for _, p := range plan.Hosts {
			titles = append(titles, p.Host.Title)
		}
		return c.env.Confirm(c.yes, "Remove tundish from %s?", strings.Join(titles, ", "))
	}
	for _, change := range plan.Changes() {
		if err := confirmChange(c.env, change, c.yes); err != nil {
			return err
		}
	}
	return nil
}
