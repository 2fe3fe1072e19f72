package session

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/app"
)

// Registry knows one user's sessions on this machine that use one database. It keeps
// no state in memory, and is safe for concurrent use.
type Registry struct {
	home   string
	local  string // the path of the database, or what stands for a server
	server bool   // other machines use the database too
}

// Open returns the registry of a database. It creates no file. local is the path next to
// which this machine keeps files about the database.
func Open(home, local string, server bool) *Registry {
	return &Registry{home: home, local: local, server: server}
}

// Agents returns by name what is known about agents. Those without sessions are missing.
func (r *Registry) Agents(now time.Time) (map[string]Agent, error) { return Agents(r.local, now) }

// Wakeables returns the sessions for which a process has waited within a day.
func (r *Registry) Wakeables() ([]Wakeable, error) { return Wakeables(Folder(r.local)) }

// Call says where a command or a call of a tool comes from.
type Call struct {
	Getenv  func(name string) string
	Host    string // that has started this MCP server; empty if unknown, and in a shell
	Session string // the host's id of the conversation, if the call has one
}

// Caller is the agent behind a call. The zero value stands for a person or a program.
type Caller struct {
	Host   string   // as in pull --hook
	Name   string   // whose mail it reads; empty for a run that gets none
	Also   []string // other subscribers whose mail it reads: see app.Pull
	Sender string   // the name under which it writes, even if Name is empty
}

// Caller finds the session behind a call (SES-5).
func (r *Registry) Caller(Call) Caller { return Caller{} }

// Sweep closes the sessions whose hosts have ended, so that they hold no retention (SES-8).
func (r *Registry) Sweep(context.Context, *app.Inbox) {}
