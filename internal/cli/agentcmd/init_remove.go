package agentcmd

import (
	"context"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/agent"
	"github.com/tundish-go/tundish/internal/cli"
)

// removeHosts removes the hooks, and what --allow has added (SETUP-5). With diffs, it shows
// each change and asks about it; otherwise it asks once.
func removeHosts(ctx context.Context, env *cli.Env, hosts []agent.Host, place agent.Place, flags initFlags, diffs bool) (err error) {
	if len(hosts) == 0 {
		env.Print("no host has a hook of tundish\n")
		return nil
	}
	plans := make([][]*agent.Change, len(hosts))
	for i, host := range hosts {
		if plans[i], err = planRemoval(host, place, flags.as); err != nil {
			return err
		}
	}
	if err := env.Confirm(flags.yes || diffs, "Remove tundish from %s?", titles(hosts)); err != nil {
		return err
	}
	if diffs {
		for _, change := range slices.Concat(plans...) {
			if err := confirmChange(env, change, flags.yes); err != nil {
				return err
			}
		}
	}
	for i, changes := range plans {
		for _, change := range changes {
			if err := change.Apply(); err != nil {
				return err
			}
			tellRemoved(env, change)
		}
		if changes[0].Nothing() {
			env.Print("no hook of tundish in %s\n", changes[0].Path)
		} else {
			tellSubscriptions(ctx, env, changes[0])
		}
		tellPlugin(env, hosts[i], place)
	}
	return nil
}

// planRemoval returns an error if who is not empty and the hook is for somebody else.
func planRemoval(host agent.Host, place agent.Place, who string) ([]*agent.Change, error) {
	changes, err := agent.Undos(host, place)
	if err != nil {
		return nil, err
	}
	for _, change := range changes {
		if whose := others(change.Whose, who); who != "" && len(whose) > 0 {
			return nil, cli.Usage("run "+host.Init(place, whose[0], nil, "--remove"), "the hook in %s is for %s, not for %s",
				change.Path, strings.Join(whose, " and "), who)
		}
		if err := change.Writable(); err != nil {
			return nil, err
		}
	}
	return changes, nil
}

// tellPlugin prints that the plugin still delivers, if it does.
func tellPlugin(env *cli.Env, host agent.Host, place agent.Place) {
	if plugin, ok := host.Plugin(place); ok && host.Served(place) == "" {
		env.Print("the plugin %s delivers mail, for %s in sessions without a name; to remove it too: %s\n", plugin.ID, host.Name, plugin.Remove)
	}
}

// tellRemoved prints what happened to a file.
func tellRemoved(env *cli.Env, change *agent.Change) {
	switch {
	case change.Nothing(), change.Quiet:
	case change.Removes && change.Edited != "":
		env.Print("removed %s\n", change.Path)
	case change.Removes:
		env.Print("removed %s, which held nothing else\n", change.Path)
	case change.Backup != "":
		env.Print("%s is as it was before, to the byte; %s is gone\n", change.Path, change.Backup)
	case change.Whose == nil:
		env.Print("took the settings of tundish out of %s\n", change.Path)
	default:
		env.Print("took the hook out of %s\n", change.Path)
	}
	for _, note := range change.Notes {
		env.Print("%s\n", note)
	}
	if change.Stays != "" && !change.Nothing() {
		env.Print("it was edited since, so that the copy of the file as it was before stays: %s\n", change.Stays)
	}
	tellEdited(env, change)
}

// others returns all subscribers but one.
func others(all []string, who string) []string {
	return slices.DeleteFunc(slices.Clone(all), func(is string) bool { return is == who })
}

// tellSubscriptions prints which subscriptions are left after the hook was removed.
func tellSubscriptions(ctx context.Context, env *cli.Env, change *agent.Change) {
	m, err := openMailbox(ctx, env, change.Flags)
	if err != nil {
		env.Print("subscriptions stay\n")
		return
	}
	for _, who := range change.Whose {
		for _, name := range m.of(who) {
			if inbox.MailboxOwner(name) == who {
				continue
			}
			env.Print("%s still subscribes to %s; to end that: %s\n", who, name, agent.Call(change.Flags, "unsubscribe", name, "--as", who))
		}
	}
}
