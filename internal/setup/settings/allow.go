package settings

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/internal/setup/edit"
	"github.com/tundish-go/tundish/internal/shell"
)

// Verbs returns the commands that an agent needs to read and answer its mail (SES-2).
func Verbs() []string {
	return []string{"send", "reply", "ack", "nack", "extend", "pull", "show", "agents", "ci"}
}

// Inbox says how an agent reaches its mail.
type Inbox struct {
	Binary string   `json:"-"`
	Flags  []string `json:"flags,omitempty"`  // --db and --config of the hook
	Folder string   `json:"folder,omitempty"` // to open in a sandbox; empty if there is none that may be opened
}

// commandPrefixes returns how the commands in mail begin.
func (in Inbox) commandPrefixes() (lines []string) {
	for _, verb := range Verbs() {
		lines = append(lines, shell.Call(in.Flags, verb))
	}
	return lines
}

// mcpServer returns the settings of an MCP server for a host's sessions.
func (in Inbox) mcpServer(hostName string) map[string]any {
	return map[string]any{"command": in.Binary, "args": append([]string{"mcp", "--auto", hostName}, in.Flags...)}
}

// permissionRules says what stands between the agents of a host and the commands of tundish.
type permissionRules struct {
	shellVariables   []string // variables, of which the agent's shell has one
	sandboxVariables []string // those that it has in a sandbox
	sandboxSetting   string   // that opens a folder in the sandbox; empty if init opens none

	byHand    string // what the user can do where there are no grants
	userOnly  bool   // the host takes no such settings from a project
	files     func(Place) (settings, servers string)
	grants    func(Place, Inbox) []grant
	obstacles func(Place, Inbox) []Finding // those without a remedy are for --allow to remove
}

// CanAllow reports whether Allow knows settings for the host in a place.
func (s Settings) CanAllow(p Place) bool {
	return s.permissions.grants != nil && (!p.Project || !s.permissions.userOnly)
}

// ByHand says how agents come to answer unattended where CanAllow is false.
func (s Settings) ByHand() string {
	return cmp.Or(s.permissions.byHand, "the host's own permissions decide")
}

// Sandboxed reports whether Allow opens the database's folder in the host's sandbox.
func (s Settings) Sandboxed() bool { return s.permissions.sandboxSetting != "" }

// PlanAllow adds to the changes of Plans the settings with which agents answer unattended (SES-2).
func (s Settings) PlanAllow(p Place, in Inbox, changes []*Change) ([]*Change, error) {
	changes, err := s.planGrants(p, changes, in, s.permissions.grants(p, in))
	if err != nil {
		return nil, err
	}
	last := len(changes) - 1 // the receipt is written first, so that no setting is ever without it
	return slices.Concat(changes[last:], changes[:last]), nil
}

// PlanDisallow adds to the changes of Plans those that take back what Allow has added.
func (s Settings) PlanDisallow(p Place, changes []*Change) ([]*Change, error) {
	return s.planGrants(p, changes, Inbox{}, nil)
}

// DescribeAllow says in one line what Allow would write.
func (s Settings) DescribeAllow(p Place, in Inbox) string {
	var parts []string
	for grants := s.permissions.grants(p, in); len(grants) > 0; {
		g, all := grants[0], len(grants)
		grants = slices.DeleteFunc(grants, func(other grant) bool { return slices.Equal(other.Key, g.Key) })
		part := strings.TrimSpace(strings.Join(g.Key, ".") + " " + g.Element)
		if g.Key == nil {
			part = "a rule for " + in.commandPrefixes()[0] + " and the like in " + s.grantFile(p, g)
		} else if more := all - len(grants) - 1; more > 0 {
			part += fmt.Sprintf(" and %d more", more)
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, ", ")
}

// Obstacles returns what would stop an agent's answer in the project's folder (SES-3). It is
// wrong if the user has allowed answers, and else a note. who is the role of the hook, or "".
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

// listGrant returns the grant of a string in a list.
func listGrant(value string, key ...string) grant {
	return grant{Addition: edit.Addition{Key: key, Element: value}}
}
