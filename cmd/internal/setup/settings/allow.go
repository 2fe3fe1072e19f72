package settings

import (
	"cmp"
	"fmt"
	"os/exec"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain/inbox"
)

// answerCommands returns the commands that an agent needs to read and answer its mail (SES-2).
func answerCommands() []string {
	return []string{"send", "reply", "ack", "nack", "extend", "pull", "show", "agents", "ci"}
}

// reminderCommands returns the commands with which an agent finds a reminder, and takes it back. The permissions that a
// release before 0.7.0 has written lack them.
func reminderCommands() []string { return []string{"list --scheduled", "unschedule"} }

// AllowedCommands returns the commands that --allow permits, each with the flag that must follow its name (SES-2).
func AllowedCommands() []string { return append(answerCommands(), reminderCommands()...) }

// allowedTools returns the names of the MCP tools that stand for AllowedCommands.
func allowedTools() []string { return append(answerCommands(), "list_scheduled", "unschedule") }

// Inbox describes how an agent's commands reach the database.
type Inbox struct {
	Binary string   `json:"-"`
	Flags  []string `json:"flags,omitempty"`  // --db and --config of the hook
	Folder string   `json:"folder,omitempty"` // the folder to make writable in a sandbox; empty if none is safe
	Reads  []string `json:"-"`                // what else a command reads, which a sandbox must not hide
}

// commandPrefixes returns the beginning of each of the commands, as it appears in mail: first with the
// program's name, and then with its path, which mail has if the session's PATH lacks tundish.
func (in Inbox) commandPrefixes(commands []string) []string {
	if in.Binary == "" {
		return in.prefixesWith(inbox.Program, commands)
	}
	return append(in.prefixesWith(inbox.Program, commands), in.prefixesWith(shell.ProgramBeside(in.Binary), commands)...)
}

// prefixesInUse returns those of commandPrefixes that mail has in a session with the PATH of this process.
func (in Inbox) prefixesInUse(commands []string) []string {
	if _, err := exec.LookPath(inbox.Program); err == nil || in.Binary == "" {
		return in.prefixesWith(inbox.Program, commands)
	}
	return in.prefixesWith(shell.ProgramBeside(in.Binary), commands)
}

func (in Inbox) prefixesWith(program string, commands []string) (lines []string) {
	for _, command := range commands {
		lines = append(lines, shell.CallAt(program, in.Flags)+" "+command)
	}
	return lines
}

// reminderObstacle returns the finding for settings that let an agent answer, but lack a rule for one of
// reminderCommands. It is only a note, because the user may want it so.
func reminderObstacle(command, remedy string) Finding {
	return Finding{Note, "an agent that takes back its reminder waits at a dialog: no rule allows " + command, remedy}
}

// mcpServer returns the settings of an MCP server for a host's sessions.
func (in Inbox) mcpServer(hostName string) map[string]any {
	return map[string]any{"command": in.Binary, "args": append([]string{"mcp", "--auto", hostName}, in.Flags...)}
}

// permissionRules describes the permissions and the sandbox that can keep a host's agents from running
// tundish.
type permissionRules struct {
	shellVariables   []string // at least one of these is set in the agent's shell
	sandboxVariables []string // at least one of these is set in a sandbox
	sandboxSetting   string   // the setting that makes a folder writable in the sandbox; may be empty

	byHand    string // advice for a place in which init cannot add grants
	userOnly  bool   // the host ignores permissions in a project's files
	files     func(Place) (settings, servers string)
	grants    func(Place, Inbox) []grant
	obstacles func(Place, Inbox) []Finding // a finding without a remedy is one that --allow fixes
}

// CanAllow reports whether --allow can change the host's settings in a place.
func (s Settings) CanAllow(p Place) bool {
	return s.permissions.grants != nil && (!p.Project || !s.permissions.userOnly)
}

// ManualAllowAdvice returns advice on letting agents answer unattended, for when CanAllow is false.
func (s Settings) ManualAllowAdvice() string {
	return cmp.Or(s.permissions.byHand, "the host's own permissions decide")
}

// Sandboxed reports whether --allow makes the database's folder writable in the host's sandbox.
func (s Settings) Sandboxed() bool { return s.permissions.sandboxSetting != "" }

// PlanAllow extends the changes of PlanInstall with the settings that let agents answer unattended (SES-2).
func (s Settings) PlanAllow(p Place, in Inbox, changes []*Change) ([]*Change, error) {
	changes, err := s.planGrants(p, changes, in, s.permissions.grants(p, in))
	if err != nil {
		return nil, err
	}
	// Move the receipt to the front, so that it is written before the settings that it records.
	last := len(changes) - 1
	return slices.Concat(changes[last:], changes[:last]), nil
}

// PlanDisallow extends changes with those that take back what --allow has added.
func (s Settings) PlanDisallow(p Place, changes []*Change) ([]*Change, error) {
	return s.planGrants(p, changes, Inbox{}, nil)
}

// DescribeAllow returns one line that summarizes the settings of PlanAllow.
func (s Settings) DescribeAllow(p Place, in Inbox) string {
	var parts []string
	for grants := s.permissions.grants(p, in); len(grants) > 0; {
		g, countBefore := grants[0], len(grants)
		grants = slices.DeleteFunc(grants, func(other grant) bool { return slices.Equal(other.Key, g.Key) })
		withSameKey := countBefore - len(grants)

		part := strings.TrimSpace(strings.Join(g.Key, ".") + " " + g.Element)
		if g.Key == nil {
			part = "a rule for " + in.commandPrefixes(AllowedCommands())[0] + " and the like in " + s.grantFile(p, g)
		} else if withSameKey > 1 {
			part += fmt.Sprintf(" and %d more", withSameKey-1)
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, ", ")
}

// Obstacles returns a finding for each setting that would keep an agent in the project's folder
// from answering its mail (SES-3). Unless the user has run --allow, all of them are only notes. who
// is the hook's role, or "".
func (s Settings) Obstacles(p Place, in Inbox, who string) []Finding {
	if s.permissions.obstacles == nil {
		return nil
	}
	found := s.permissions.obstacles(p, in)
	p.Project = p.Project && !s.permissions.userOnly
	for i := range found {
		if found[i].Remedy == "" {
			found[i].Remedy = "run " + s.InitLine(p, who, in.Flags, "--allow")
		}
		if !s.Allowed(p) {
			found[i].State = Note
		}
	}
	return found
}

// Allowed reports whether init --allow was run for the place, on this machine.
func (s Settings) Allowed(p Place) bool {
	_, ok := s.receipt(p)
	return ok
}

// AllowedElsewhere reports whether init --allow was run for the place with another inbox.
func (s Settings) AllowedElsewhere(p Place, in Inbox) bool {
	receipt, ok := s.receipt(p)
	return ok && !slices.Equal(receipt.Flags, in.Flags)
}

// listGrant returns a grant that adds a string to the list at a key.
func listGrant(value string, key ...string) grant {
	return grant{Addition: edit.Addition{Key: key, Element: value}}
}
