// Package settings reads, changes and checks the files in which hosts keep their hooks, permissions
// and instructions.
//
// Start with [Settings]. Each host is described in a source file of its own, and listed in the
// function known. The Plan methods change nothing: they return a [Change] for each file, which the
// caller shows or applies. [Settings.Check] looks for anything that would keep mail from arriving.
package settings

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"

	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// Settings describes how tundish is installed in one host. Its methods read the files again on each call.
type Settings struct {
	host.Host

	// Start is the command that starts a session.
	Start string

	standaloneFlag    string // a flag of Start without which hooks do not get the session's variables
	runsInsideAnother bool   // the host runs in the hooks of another, so init sets it up only if it is named

	hookFile  managedFile
	companion *companion // nil if the host needs none
	// wakeFiles are further files that wake idle sessions, in the order in which they are written. A host
	// has either these or wakeEvents.
	wakeFiles []managedFile
	// wakeEvents are the events at which a hook in hookFile begins to wait for mail.
	wakeEvents []string
	// rearmEvents are those of wakeEvents that matter only after a turn that failed or was interrupted.
	rearmEvents []string
	// optionalEvent is an event for which the settings that an earlier release has written have no hook. If the hooks
	// are for a role, its absence is only a note, because mail still arrives at the next event.
	optionalEvent string
	pullArgs      []string // further arguments of the command that pulls
	timeLimit     timeLimit

	permissions  permissionRules  // zero if init cannot let agents answer unattended
	instructions instructionFiles // zero if the host has no file for the user's instructions
	plugin       pluginSupport    // zero if tundish has no plugin for the host
	versions     versionRange     // zero if nothing is known about the host's versions

	// checkHooksEnabled checks whatever else decides whether the host runs the hooks in a file. It may be nil.
	checkHooksEnabled func(p Place, path string, found []hook) []Finding
	// checkSwitches returns a finding for each setting that turns off tundish's hooks, or its plugin. wakes
	// is true if tundish is set up to wake sessions. It may be nil.
	checkSwitches func(p Place, wakes bool) []Finding
	// manualSteps returns what the user must still do after init. It may be nil.
	manualSteps func(Place) []string
	// limits describes features that a user would expect, but that tundish lacks in this host. It
	// may be nil.
	limits func(Place) []string
}

// knownSettings is an entry in the list of hosts. A hook needs the settings of one host, so they are built
// on demand.
type knownSettings struct {
	name  string
	build func() Settings
}

// known lists the hosts that init can set up, in the order of the help.
func known() []knownSettings {
	return []knownSettings{
		{"claude-code", claudeCode},
		{"codex", codex},
		{"gemini", gemini},
		{"opencode", opencode},
		{"gaff", gaff},
		{"cursor", cursor},
		{"copilot", copilot},
		{"pi", pi},
	}
}

// All returns the settings of every host that init can set up.
func All() (all []Settings) {
	for _, entry := range known() {
		all = append(all, entry.build())
	}
	return all
}

// Names returns the names of the hosts that init can set up.
func Names() (names []string) {
	for _, entry := range known() {
		names = append(names, entry.name)
	}
	return names
}

// Find returns the settings of the host with a name. ok is false if init cannot set up such a host.
func Find(name string) (s Settings, ok bool) {
	for _, entry := range known() {
		if entry.name == name {
			return entry.build(), true
		}
	}
	return Settings{}, false
}

// FindByCommand returns the settings of the host that a command starts, such as claude.
func FindByCommand(command string) (s Settings, ok bool) {
	for _, s := range All() {
		if s.Start == command {
			return s, true
		}
	}
	return Settings{}, false
}

// For returns the settings of a host. If init cannot set it up, they have no files, and so no hooks.
func For(h host.Host) Settings {
	if s, ok := Find(h.Name); ok {
		return s
	}
	return Settings{Host: h}
}

// Path returns the path of the host's file of hooks, or "" if it has none in that place.
func (s Settings) Path(p Place) string { return s.hookFile.path(p) }

// userAndProjectPaths returns the user's file of hooks, and then the project's.
func (s Settings) userAndProjectPaths(p Place) []string {
	return []string{s.Path(p.ForUser()), s.Path(p.ForProject())}
}

// userFolder returns the folder in which the host keeps the user's settings.
func (s Settings) userFolder(p Place) string {
	folder := filepath.Dir(s.Path(p.ForUser()))
	if s.hookFile.inSubfolder {
		return filepath.Dir(folder)
	}
	return folder
}

// Installed reports whether the host is on the PATH, or has a folder with the user's settings. It
// is always false for a host that runs inside another host, such as gaff, because init gives the
// outer host its own hook.
func (s Settings) Installed(p Place) bool {
	if s.runsInsideAnother {
		return false
	}
	if _, err := exec.LookPath(s.Start); err == nil {
		return true
	}
	_, err := os.Stat(s.userFolder(p))
	return err == nil
}

// CanWakeAt reports whether init can set up waking in the files that p selects. Some hosts need
// extra files for waking, and read those only from the user's folder, so waking cannot be set up
// for a single project.
func (s Settings) CanWakeAt(p Place) bool {
	return s.CanWake() && (!p.Project || len(s.wakeFiles) == 0)
}

// ManualSteps returns what the user must still do before the hooks run, and what is good to know.
func (s Settings) ManualSteps(p Place) []string {
	if s.manualSteps == nil {
		return nil
	}
	return s.manualSteps(p)
}

// Limits returns what tundish cannot do in the host. Both init and doctor note it (SETUP-6.8).
func (s Settings) Limits(p Place) []string {
	if s.limits == nil {
		return nil
	}
	return s.limits(p)
}

// StartAs returns the command that starts a session with a role (SES-7).
func (s Settings) StartAs(role string) string {
	start := s.Start
	if s.standaloneFlag != "" && runtime.GOOS != "linux" { // on Linux, hooks can read the terminal's environment
		start += " " + s.standaloneFlag
	}
	if win.Is {
		return "$env:" + host.NameVariable + "='" + role + "'; " + start
	}
	return host.NameVariable + "=" + role + " " + start
}
