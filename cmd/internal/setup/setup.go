// Package setup makes the decisions of tundish init. It neither prints nor asks.
//
// A [Request] says what the user wants. [OpenQuestions] lists what it leaves open, [NewPlan] turns it into
// the changes of files and subscriptions, and [Plan.Apply] makes them. Start with plan.go. Package settings
// has the knowledge of each host's files, and package doctor checks the result.
package setup

import (
	"context"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/recipes"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forges"
	"github.com/tundish-go/tundish/internal/lib/trouble"
	"github.com/tundish-go/tundish/ports/storage"
)

// Request is one call of init.
type Request struct {
	Place settings.Place
	Host  string // the name of the host; if empty, the function Hosts chooses the hosts

	Role    string // the subscriber that sessions share; empty if each gets a name of its own
	Replace bool   // a hook for another role or database may be replaced
	Remove  bool   // take tundish out instead of installing it
	Preview bool   // the plan will only be shown, so its files need not be writable

	// Queue or Recipe, if set, asks for a subscription. Its name is SubscriptionName, which
	// defaults to the name of the recipe or queue.
	Queue, Recipe, SubscriptionName string
	NoSubscribe                     bool // change no subscription, and create no mailbox

	Wake, Allow, Watch, Instructions settings.Switch
	WakeEvery                        string         // the value of --every; empty for the default
	Servers                          forges.Servers // those to list in watch.hosts; see AddServer

	// No flag sets these, only an answer on a terminal.

	TrustApps bool // list the well-known review apps in watch.trust
	Notify    bool // name the desktop's notification command in the user's configuration

	keepsWakeFlags bool // Wake was set by an answer, so existing wake hooks keep --every and --only
}

// NamesSessions reports whether the request installs hooks that give each session its own name.
func (r *Request) NamesSessions() bool { return r.Role == "" && !r.Remove }

// ByBranch reports whether the request has no role and its recipe needs a subscription for each
// branch. Sessions then subscribe by themselves, and init creates no subscription (SES-9).
func (r *Request) ByBranch() bool {
	recipe, _ := recipes.Find(r.Recipe)
	return r.Role == "" && recipe.HasBranch()
}

// Deps is what setup needs from the program around it.
type Deps struct {
	// Database is the database that the running command selects with --db and --config, or else the
	// default one.
	Database Database
	// DatabaseAt returns the database that the given --db and --config flags of a hook select.
	DatabaseAt func(flags []string) Database
	// Executable returns the path of the running program.
	Executable func() (string, error)
	Getenv     func(name string) string
	// Lookup finds the programs that setup and doctor start.
	Lookup searchpath.Lookup
	// Person is the user's name in mail. It may be empty.
	Person string
	// FailedServer is the address of a server that has failed before, and is not tried again.
	FailedServer string
}

// Database gives access to one database, its configuration and its sessions.
type Database interface {
	// GlobalFlags returns the --db and --config flags that select the database, with absolute
	// paths.
	GlobalFlags() []string
	// Configuration returns the configuration, and the database's path or address.
	Configuration() (config.Config, string, error)
	ConfigurationFile() (string, error)
	// UserFile returns the path of the user's own configuration, and NotifySettings reads it.
	UserFile() (string, error)
	NotifySettings() (config.Notify, error)
	// ServersOfProject returns the servers in watch.hosts if the configuration file is inside
	// a project, where a sandbox can write it, and nil otherwise. ApproveServers lets the poller use
	// those servers, and CheckServersApproved returns an error until then.
	ServersOfProject() forges.Servers
	ApproveServers(ctx context.Context, servers forges.Servers) error
	CheckServersApproved() error
	// RestartPoller makes the sessions' poller read the configuration again.
	RestartPoller(ctx context.Context) error

	WithStore(ctx context.Context, path string, warn func(trouble.Warning), do func(service.Store) error) error
	WithInbox(ctx context.Context, do func(*app.Internal) error) error
	WithService(ctx context.Context, mode service.Mode, do func(*service.Service) error) error
	Inbox(store storage.Store, configuration config.Config) (*app.Internal, error)
	// Exists reports whether the database that was opened last has been created.
	Exists(ctx context.Context) (bool, error)
	Sessions() *session.Registry
}

// Hosts returns the host that a request names. If it names none, Hosts returns all installed hosts,
// or for a removal all hosts that have hooks, permissions or instructions of tundish (SES-1).
func Hosts(r Request) ([]settings.Settings, error) {
	switch {
	case r.Host != "":
		h, err := namedHost(r)
		return []settings.Settings{h}, err
	case r.Remove:
		return slices.DeleteFunc(settings.All(), func(h settings.Settings) bool {
			return !isConfigured(h, r.Place) && !h.HasUnfinishedRemoval(r.Place)
		}), nil
	}
	installed := slices.DeleteFunc(settings.All(), func(h settings.Settings) bool {
		return h.Path(r.Place) == "" || !h.Installed(r.Place)
	})
	if len(installed) == 0 {
		return nil, domain.Invalidf("install one, or name one of "+strings.Join(settings.Names(), ", "), "no host is on the PATH, or has settings in %s", r.Place.Home)
	}
	return installed, nil
}

// ConfiguredHosts returns the hosts that have hooks, permissions or instructions of tundish in a place.
func ConfiguredHosts(p settings.Place) []settings.Settings {
	return slices.DeleteFunc(settings.All(), func(h settings.Settings) bool { return !isConfigured(h, p) })
}

func isConfigured(h settings.Settings, p settings.Place) bool {
	if h.Path(p) == "" {
		return false
	}
	report := h.Check(p, settings.Expected{})
	return !report.Absent() || h.Allowed(p) || hasOwnInstructions(h, p)
}

// namedHost returns the host of a request, or an error if it cannot do what the request asks for.
func namedHost(r Request) (settings.Settings, error) {
	h, err := FindHost(r.Host)
	switch {
	case err != nil, r.Wake != settings.On:
		return h, err
	case !h.CanWake():
		return h, domain.Invalidf("leave out --wake, or use "+strings.Join(host.WakeableNames(), ", "), "tundish cannot wake an idle session of %s", h.Title)
	case !h.CanWakeAt(r.Place):
		return h, domain.Invalidf("leave --project out", "waking %s needs files in the user's folder, and cannot be set up for one project", h.Title)
	}
	return h, nil
}

// FindHost returns the settings of the host with a name or a command, such as claude-code or claude.
// Its error lists the hosts that init can set up.
func FindHost(name string) (settings.Settings, error) {
	h, ok := settings.Find(name)
	if !ok {
		h, ok = settings.FindByCommand(name)
	}
	if !ok {
		return h, domain.Invalidf("use one of "+strings.Join(settings.Names(), ", "), "there is no host %q", name)
	}
	return h, nil
}
