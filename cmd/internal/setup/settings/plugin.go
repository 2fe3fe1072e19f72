package settings

import (
	"cmp"
	"fmt"
	"os/exec"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// pluginSupport describes how a host loads the plugin of tundish. The plugin contains the same
// hooks that init --wake writes. If a hook that init has installed also runs, that hook delivers
// the mail and the plugin does not (SETUP-10).
type pluginSupport struct {
	enabledID         func(Place) string                 // returns an ID such as tundish@tundish, or "" without the plugin
	checkHooksEnabled func(p Place, id string) []Finding // checks whether the host trusts the plugin's hooks; may be nil
	removeCommand     string                             // removes the plugin whose ID follows it
	mayUseGitBash     bool                               // on Windows, hooks run in Git Bash if that is installed
}

// Plugin identifies the plugin of tundish in a host.
type Plugin struct {
	ID     string
	Remove string // the host's command that removes it
}

// Plugin returns the plugin of tundish. ok is false if a session in the project's folder would not load it.
func (s Settings) Plugin(p Place) (plugin Plugin, ok bool) {
	if s.plugin.enabledID == nil {
		return plugin, false
	}
	id := s.plugin.enabledID(p)
	return Plugin{id, s.plugin.removeCommand + " " + id}, id != ""
}

// checkPlugin checks the plugin of a host in which no hook from init runs, so that the plugin
// delivers the mail.
func (r *Report) checkPlugin(s Settings, p Place, plugin Plugin, who string) {
	r.Plugin, r.Subscriber = plugin.ID, cmp.Or(who, s.Name)
	r.Events = s.HookEvents()
	r.Wakes, r.InPlace, r.Delivers = true, true, true
	r.Add(good(fmt.Sprintf("the plugin %s has the hooks that deliver mail and wake idle sessions, for %s in sessions without %s", plugin.ID, s.Name, host.NameVariable)))

	binary, err := exec.LookPath("tundish")
	if r.Binary = binary; err != nil {
		r.Add(bad("the plugin finds no program tundish on the PATH", "install it there"))
	} else {
		r.Add(good(r.Binary + " is there and can be run"))
	}

	if win.Is {
		state := Bad
		if s.plugin.mayUseGitBash {
			state = Note
		}
		r.Add(Finding{state, "the plugin's hooks need /bin/sh, and do not run in PowerShell", "run " + s.InitLine(p, "", nil)})
	}

	r.checkSwitches(s, p)
	if s.plugin.checkHooksEnabled != nil {
		r.Add(s.plugin.checkHooksEnabled(p, plugin.ID)...)
	}
}

// notePlugin notes whether the hook or the plugin delivers, for a host that has both.
func (r *Report) notePlugin(s Settings, p Place, plugin Plugin) {
	if s.ServedSubscriber(p) != "" {
		r.Add(Finding{
			Note, "the plugin " + plugin.ID + " leaves the mail to this hook",
			"to let the plugin deliver, remove the hook: " + shell.Join(slices.Concat([]string{"tundish", "init", s.Name, "--remove"}, projectFlag(p))...),
		})
		return
	}
	r.Add(Finding{Note, "until this hook runs, mail is left to the plugin " + plugin.ID + ", for " + s.Name, ""})
}

func projectFlag(p Place) []string {
	if p.Project {
		return []string{"--project"}
	}
	return nil
}

// isPlugin reports whether an ID such as NAME@MARKETPLACE is that of tundish's plugin.
func isPlugin(id string) bool { return strings.HasPrefix(id, "tundish@") }
