package agent

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/agent/edit"
	"github.com/tundish-go/tundish/internal/lib/win"
)

// Host is a program that runs hooks.
type Host struct {
	Name   string  // as in pull --hook
	Title  string  // as its makers call it
	Proven bool    // false: described from its documentation, never seen
	Events []Event // nil: any event, or none, takes text

	// What a hook reads and prints.

	// MaxBytes bounds the text, in bytes before it is escaped for JSON; 0 leaves
	// it to the caller (HOOK-4).
	MaxBytes int
	// Stdin says that the host describes the event in a JSON object on standard
	// input.
	Stdin bool
	// Variable of the environment holds the event's name, where that is so.
	Variable string
	// Environment is the variable that names a file for the shell of a session, where
	// there is one (NAME-4).
	Environment string
	// ReportsSubagents says that standard input shows whether a subagent runs the hook.
	ReportsSubagents bool
	// Sessions says what the host tells about its sessions.
	Sessions Sessions

	// Where the hook is configured. The host text has none of this.

	Limit string // the time that a hook gets, such as 5 s
	Start string // the command that starts a session

	// WakeEvents are the events at which a hook of the host's file begins to wait for
	// mail that wakes an idle session.
	WakeEvents []string

	rearm   []string // those of WakeEvents that only matter after a turn that failed or was interrupted
	moved   string   // what to do after other hooks have moved up in the file; empty for nothing
	end     string   // the event at which a hook closes the session, see HooksEnd; empty for none
	alone   string   // a flag of Start without which hooks do not get the session's variables
	project string   // the variable that names the project's folder, in hooks but not in the agent's shell
	access  access   // zero if init cannot let agents answer unattended
	memory  memory   // zero if it has no file for the user's instructions

	file      location
	editor    editor
	wake      []string                              // flags of tundish wake; nil if Wake was not called
	wakeOff   bool                                  // WakeOff was called
	wide      bool                                  // the host reads UTF-16 too
	private   bool                                  // the host refuses a file that others may read
	args      []string                              // more arguments of the hook's command
	watch     func(Place, string, []hook) []Finding // what else decides whether the hook runs
	optional  string                                // an event that an earlier release did not hook; a role gets its mail without it
	after     func(Place) []string                  // what is left to do by hand
	version   func(context.Context) []Finding       // whether the installed version can run the hook
	woken     string                                // what to know about the screen when mail wakes a session
	plugins   plugins                               // zero if tundish has no plugin for the host
	wakeFiles []Host                                // other files that wake idle sessions, in the order in which they are written
}

// Budget is the maximum text for a host that takes JSON, in bytes (HOOK-4).
//
// These hosts cut a text at 10,000 characters or bytes after they have decoded the JSON.
// 9,000 bytes are at most 9,000 characters, and leave space for the text that a host
// adds.
const Budget = 9000

// knownHost builds a host when it is needed. A hook needs one, and has no time for the others.
type knownHost struct {
	name   string
	marker string // a variable that is set in its agent's shell; empty if there is none
	build  func() Host
}

// knownHosts lists all hosts in the order of the help.
func knownHosts() []knownHost {
	return []knownHost{
		{"claude-code", "CLAUDE_CODE_SESSION_ID", claudeCode},
		{"codex", "CODEX_THREAD_ID", codex},
		{"gemini", "GEMINI_CLI", gemini},
		{"opencode", "OPENCODE_PID", opencode},
		{"gaff", "", gaff},
		{"cursor", "", cursor},
		{"copilot", "COPILOT_AGENT_SESSION_ID", copilot},
		{"text", "", func() Host { return Host{Name: "text", Proven: true} }}, // any program that puts plain text before a model
	}
}

func hosts() (all []Host) {
	for _, e := range knownHosts() {
		all = append(all, e.build())
	}
	return all
}

// Names returns the hosts that pull --hook knows.
func Names() (all []string) {
	for _, e := range knownHosts() {
		all = append(all, e.name)
	}
	return all
}

// Configurable returns the hosts that init can configure.
func Configurable() []string {
	return names(slices.DeleteFunc(hosts(), func(h Host) bool { return h.editor == nil }))
}

func names(hosts []Host) []string {
	names := make([]string, len(hosts))
	for i, h := range hosts {
		names[i] = h.Name
	}
	return names
}

// Find finds a host by its name.
func Find(name string) (h Host, ok bool) {
	for _, e := range knownHosts() {
		if e.name == name {
			return e.build(), true
		}
	}
	return Host{}, false
}

// Place is where a host looks for its files.
type Place struct {
	Home    string                   // the user's home folder, absolute
	Folder  string                   // the project's folder, absolute
	Project bool                     // the project's file, not the user's
	Getenv  func(name string) string // variables that move a host's folder
}

// folder returns the folder in a variable, or else one in the home folder.
func (p Place) folder(variable, below string) string {
	if folder := p.Getenv(variable); filepath.IsAbs(folder) {
		return folder
	}
	return filepath.Join(p.Home, below)
}

// location is where a host keeps its file, with slashes.
type location struct {
	project  string // below the project's folder; empty: no file there
	variable string // names the folder; empty: none does
	folder   string // below the home folder, where the variable is not set
	name     string // below that
}

// editor changes the text of a host's file.
type editor interface {
	// find lists the hooks of ours.
	find(text []byte) ([]hook, error)
	// set puts the hook in place, with the command in words.
	set(text []byte, words []string) ([]byte, error)
	// unset takes the hooks of ours out. base is the text before our first
	// change, nil when that is not known; the result is nil when nothing is left
	// of a file that is all ours.
	unset(text, base []byte) ([]byte, error)
	// loses reports whether a change that set or unset made drops something that
	// somebody wrote by hand into what is ours.
	loses(before, after []byte) bool
}

// Path returns the path of the host's file, or "" if it has none in that place.
func (h Host) Path(p Place) string {
	switch {
	case !p.Project:
		return filepath.Join(p.folder(h.file.variable, h.file.folder), h.file.name)
	case h.file.project == "":
		return ""
	}
	return filepath.Join(p.Folder, h.file.project)
}

// paths returns the user's file and the project's.
func (h Host) paths(p Place) (paths []string) {
	for _, p.Project = range []bool{false, true} {
		paths = append(paths, h.Path(p))
	}
	return paths
}

// CheckVersion reports if the host on the PATH cannot run the hook (SETUP-6.7). Unlike Check, it
// may start the host's program.
func (h Host) CheckVersion(ctx context.Context) []Finding {
	if h.version == nil {
		return nil
	}
	return h.version(ctx)
}

// After returns what the user must still do before the hook runs, and what to know.
func (h Host) After(p Place) (lines []string) {
	if h.after != nil {
		lines = h.after(p)
	}
	if h.wake != nil && h.woken != "" {
		lines = append(lines, h.woken)
	}
	return lines
}

// StartAs returns the command that starts a session with a role (SES-7).
func (h Host) StartAs(role string) string {
	if runtime.GOOS == "linux" { // there, hooks can read the terminal's environment
		h.alone = ""
	}
	if win.Is {
		return strings.TrimSpace("$env:" + NameVariable + "='" + role + "'; " + h.Start + " " + h.alone)
	}
	return strings.TrimSpace(NameVariable + "=" + role + " " + h.Start + " " + h.alone)
}

// Installed reports whether the host is on the PATH, or has a folder with the user's settings.
// gaff never counts: it runs inside another host, which gets a hook of its own.
func (h Host) Installed(p Place) bool {
	if h.Name == "gaff" {
		return false
	}
	if _, err := exec.LookPath(h.Start); err == nil {
		return true
	}
	_, err := os.Stat(h.userFolder(p))
	return err == nil
}

// userFolder returns the folder in which the host keeps the user's settings.
func (h Host) userFolder(p Place) string {
	p.Project = false
	folder := filepath.Dir(h.Path(p))
	if name := filepath.Base(filepath.Dir(h.file.name)); name == "hooks" || name == "plugins" {
		return filepath.Dir(folder)
	}
	return folder
}

// editorAt returns the editor for the host's file in a place.
func (h Host) editorAt(p Place) editor {
	if e, ok := h.editor.(jsonHooks); ok {
		e.home = strings.TrimRight(p.Home, "/")
		return e
	}
	return h.editor
}

// read reads the host's file and lists tundish's hooks in it.
func (h Host) read(p Place) (f file, found []hook, err error) {
	path := h.Path(p)
	if path == "" {
		return f, nil, &domain.Error{
			Code: domain.Invalid, Text: h.Title + " keeps its hooks in the user's folder only", Remedy: "leave --project out",
		}
	}
	if f, err = readFile(path); err != nil {
		return f, nil, err
	}
	if f.wide && !h.wide {
		return f, nil, broken(path, &edit.PlaceError{Line: 1, Text: "it is saved as UTF-16, not as UTF-8"})
	}
	if found, err = h.editorAt(p).find(f.text); err != nil {
		err = broken(path, err)
	}
	return f, found, err
}
