package agent

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/internal/agent/edit"
)

// Verbs returns the commands that an agent needs to read and answer its mail (SES-2).
func Verbs() []string {
	return []string{"send", "reply", "ack", "nack", "extend", "pull", "show", "agents"}
}

// Inbox says how an agent reaches its mail.
type Inbox struct {
	Binary string   `json:"-"`
	Flags  []string `json:"flags,omitempty"`  // --db and --config of the hook
	Folder string   `json:"folder,omitempty"` // to open in a sandbox; empty if there is none that may be opened
}

// commands returns how the commands in mail begin.
func (in Inbox) commands() (lines []string) {
	for _, verb := range Verbs() {
		lines = append(lines, Call(in.Flags, verb))
	}
	return lines
}

// server returns the settings of an MCP server for a host's sessions.
func (in Inbox) server(host string) map[string]any {
	return map[string]any{"command": in.Binary, "args": append([]string{"mcp", "--auto", host}, in.Flags...)}
}

// access says what stands between the agents of a host and the commands of tundish.
type access struct {
	shell   []string // variables, of which the agent's shell has one
	sandbox []string // those that it has in a sandbox
	setting string   // that opens a folder in the sandbox; empty if init opens none

	files     func(Place) (settings, servers string)
	grants    func(Place, Inbox) []grant
	obstacles func(Place, Inbox) []Finding // those without a remedy are for --allow to remove
}

// CanAllow reports whether Allow knows settings for the host.
func (h Host) CanAllow() bool { return h.access.grants != nil }

// Sandboxed reports whether Allow opens the database's folder in the host's sandbox.
func (h Host) Sandboxed() bool { return h.access.setting != "" }

// Allow adds to the changes of Plans the settings with which agents answer unattended (SES-2).
func (h Host) Allow(p Place, in Inbox, changes []*Change) ([]*Change, error) {
	changes, err := h.regrant(p, changes, in, h.access.grants(p, in))
	if err != nil {
		return nil, err
	}
	last := len(changes) - 1 // the receipt is written first, so that no setting is ever without it
	return slices.Concat(changes[last:], changes[:last]), nil
}

// Allowance says in one line what Allow would write.
func (h Host) Allowance(p Place, in Inbox) string {
	var parts []string
	for grants := h.access.grants(p, in); len(grants) > 0; {
		g, all := grants[0], len(grants)
		grants = slices.DeleteFunc(grants, func(other grant) bool { return slices.Equal(other.Key, g.Key) })
		part := strings.TrimSpace(strings.Join(g.Key, ".") + " " + g.Element)
		if g.Key == nil {
			part = "a rule for " + in.commands()[0] + " and the like in " + h.fileOf(p, g)
		} else if more := all - len(grants) - 1; more > 0 {
			part += fmt.Sprintf(" and %d more", more)
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, ", ")
}

// Obstacles returns what would stop an agent's answer in the project's folder (SES-3). It is
// wrong if the user has allowed answers, and else a note. who is the role of the hook, or "".
func (h Host) Obstacles(p Place, in Inbox, who string) []Finding {
	if h.access.obstacles == nil {
		return nil
	}
	found := h.access.obstacles(p, in)
	for i := range found {
		if found[i].Remedy == "" {
			found[i].Remedy = "run " + h.Init(p, who, in.Flags, "--allow")
		}
		if !h.Allowed(p) {
			found[i].State = Note
		}
	}
	return found
}

// Allowed reports whether init --allow was run for the place.
func (h Host) Allowed(p Place) bool {
	_, ok := h.receipts(p)[p.scope()]
	return ok
}

// Opened reports whether init --allow has opened a folder in the sandbox of a host.
func Opened(p Place, folder string) bool {
	for _, h := range hosts() {
		for _, r := range h.receipts(p) {
			if r.Folder != "" && Within(folder, r.Folder) {
				return true
			}
		}
	}
	return false
}

// Within reports whether path is a folder or lies below it, with or without symbolic links.
func Within(path, folder string) bool {
	for _, path := range spellings(path) {
		for _, folder := range spellings(folder) {
			if below, err := filepath.Rel(folder, path); err == nil && filepath.IsLocal(below) {
				return true
			}
		}
	}
	return false
}

// Shell is the shell of a host's agent.
type Shell struct {
	Host    Host
	Sandbox bool   // the host says that it is in a sandbox
	Setting string // that opens a folder there; may be empty
	Hook    bool   // it has the variables of a hook
}

// Shells returns the shells that a process with these variables runs in. There are several
// if one agent has started another.
func Shells(getenv func(string) string) (shells []Shell) {
	set := func(name string) bool { return name != "" && getenv(name) != "" }
	for _, h := range hosts() {
		if sandbox := slices.ContainsFunc(h.access.sandbox, set); sandbox || slices.ContainsFunc(h.access.shell, set) {
			shells = append(shells, Shell{h, sandbox, h.access.setting, set(h.project)})
		}
	}
	return shells
}

// Reach returns the flags of the inboxes to which the host's agents are confined. It is empty
// if the user has never allowed their commands. It reads only the user's own files, since an
// agent chooses its folder.
func (h Host) Reach(p Place) (inboxes [][]string) {
	for _, r := range h.receipts(p) {
		inboxes = append(inboxes, r.Flags)
	}
	p.Project = false
	if inboxes == nil { // the rules may have come from another machine, without the receipt
		text, _ := os.ReadFile(h.fileOf(p, grant{}))
		if !bytes.Contains(text, []byte(" nack")) || !bytes.Contains(text, []byte(" extend")) {
			return nil
		}
	}
	_, found, _ := h.read(p)
	for _, at := range found {
		in := Inbox{Flags: globalFlags(at.words)}
		if inboxes != nil || h.hasRules(p, in) {
			inboxes = append(inboxes, in.Flags)
		}
	}
	return inboxes
}

// hasRules reports whether the host's settings name all commands that Allow allows.
func (h Host) hasRules(p Place, in Inbox) bool {
	text, _ := os.ReadFile(h.fileOf(p, grant{}))
	return !slices.ContainsFunc(in.commands(), func(command string) bool { return !bytes.Contains(text, []byte(command)) })
}

// element returns the grant of a string in a list.
func element(value string, key ...string) grant {
	return grant{Addition: edit.Addition{Key: key, Element: value}}
}
