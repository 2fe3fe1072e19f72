// Package host describes the programs in whose hooks tundish runs, such as Claude Code and Codex. It has
// what a running hook needs: a host's events, its input, the form in which it takes text, and what it reveals
// about its sessions. Installing the hooks is the job of package setup.
//
// Start with [Host]. Each host has its own file, and an entry in knownHosts. Every description was checked
// against the real program, unless [Host.Proven] is false.
package host

import (
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
)

// NameVariable is the environment variable that holds the name of the session's agent. All sessions
// of a user run the same hook command, so in a hook the variable takes precedence over --as
// (NAME-2).
const NameVariable = "TUNDISH_AS"

// MaxTextBytes is the most text that a hook prints for a host that takes JSON, in bytes (HOOK-4).
//
// These hosts truncate the decoded text at 10,000 characters or bytes. 9,000 bytes are at most
// 9,000 characters, and leave space for the text that a host adds.
const MaxTextBytes = 9000

// Host describes a program that runs hooks.
type Host struct {
	Name   string  // as in pull --hook
	Title  string  // the product's name, for display
	Proven bool    // false if the description was never tested against the real program
	Events []Event // the events at which it takes text; nil if it takes text at any

	// MaxBytes limits a hook's text, in bytes before it is escaped for JSON. 0 leaves the limit to the
	// caller (HOOK-4).
	MaxBytes int
	// Stdin is true if the host describes the event in a JSON object on standard input.
	Stdin bool
	// ReportsSubagents is true if the JSON on standard input shows whether a subagent runs the
	// hook.
	ReportsSubagents bool
	// Wakeable is true if mail can wake an idle session on some system. See [Host.CanWake].
	Wakeable bool

	// LoginShell is true if the agent's commands run in a login shell, which may reset the PATH that
	// hooks have, as it does on Debian.
	LoginShell bool

	// These name environment variables of a hook. Each is empty if the host sets no such variable.

	EventVariable   string // holds the event's name
	EnvFileVariable string // names a file that the session's shell reads (NAME-4)
	ProjectVariable string // names the project's folder in hooks, and is not set in the agent's shell

	// Sessions describes what the host reveals about its sessions.
	Sessions Sessions

	dialect      dialect
	errorFormats []errorFormat // for [FindOutage]
	// readEvidence says what the lines of a transcript show about a text, for [Host.Examine]. It is nil if the host
	// gives no receipts.
	readEvidence func(transcriptLines) receipts.Evidence
	// classifyLine says whether readEvidence understands a line. A host has both or neither.
	classifyLine func(line []byte) lineKind
	// watchConversations is called before a headless run. It is nil if the host's conversation cannot be found.
	watchConversations func(HeadlessRun) conversationFinder
	stateVariable      string // moves the folder that has those conversations
	// headlessDefaults has the variables that a headless run needs to finish its job, each as NAME=VALUE.
	headlessDefaults []string
}

// knownHost is an entry in the list of hosts.
type knownHost struct {
	name   string
	marker string // a variable that is set in the shell of the host's agent; empty if there is none
	build  func() Host
}

// knownHosts lists all hosts in the order of the help.
func knownHosts() []knownHost {
	return []knownHost{
		{"claude-code", "CLAUDE_CODE_SESSION_ID", ClaudeCode},
		{"codex", "CODEX_THREAD_ID", Codex},
		{"gemini", "GEMINI_CLI", Gemini},
		{"opencode", "OPENCODE_PID", Opencode},
		{"gaff", "", Gaff},
		{"cursor", "", Cursor},
		{"copilot", "COPILOT_AGENT_SESSION_ID", Copilot},
		{"pi", "PI_SESSION_ID", Pi},
		{"text", "", plainText},
	}
}

// plainText describes any program that puts a command's output before a model.
func plainText() Host { return Host{Name: "text", Proven: true} }

// All returns every host, in the order of the help.
func All() []Host {
	entries := knownHosts()
	all := make([]Host, len(entries))
	for i, known := range entries {
		all[i] = known.build()
	}
	return all
}

// Names returns the names that pull --hook accepts.
func Names() (names []string) {
	for _, known := range knownHosts() {
		names = append(names, known.name)
	}
	return names
}

// Find returns the host with a name. ok is false if there is none.
func Find(name string) (h Host, ok bool) {
	for _, known := range knownHosts() {
		if known.name == name {
			return known.build(), true
		}
	}
	return Host{}, false
}

// Enclosing returns the hosts in whose shells this command runs, judging by its environment. There
// are several if one agent has started another.
func Enclosing(getenv func(string) string) (found []Host) {
	for _, known := range knownHosts() {
		if known.marker != "" && getenv(known.marker) != "" {
			found = append(found, known.build())
		}
	}
	return found
}

// InHook reports whether a process has a variable that a host sets only for its hooks.
func InHook(getenv func(string) string) bool {
	return slices.ContainsFunc(All(), func(h Host) bool { return h.ProjectVariable != "" && getenv(h.ProjectVariable) != "" })
}

// hasShellMarker reports whether a command in the agent's shell can tell that this host runs it.
func (h Host) hasShellMarker() bool {
	return slices.ContainsFunc(knownHosts(), func(known knownHost) bool { return known.name == h.Name && known.marker != "" })
}
