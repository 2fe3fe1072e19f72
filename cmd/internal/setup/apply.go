package setup

import (
	"context"
	"strings"
	"sync"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/recipes"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/trouble"
	"github.com/tundish-go/tundish/ports/storage"
)

// Report says what Apply has done.
type Report struct {
	Warnings []string
	Hosts    []*Outcome // after an error, the last one may be incomplete

	NotifyFile   string        // the configuration in which notifications were turned on; empty if they were not
	KeepsAwake   bool          // the request has turned on a poller that will keep this machine awake
	ToDo         []string      // the steps that are left for the user
	KeptSettings []KeptSetting // set by the removal from the last host
	Trial        *Trial        // nil for a role, for a removal, and if no host can run its hooks
}

// Outcome says what Apply has done for one host, and how the host works now.
type Outcome struct {
	*HostPlan
	Subscribed *service.Subscribed // nil if no subscription was created or joined
	Inherits   bool                // the role also receives mail that is addressed to the host's name
	Applied    []*settings.Change  // those of Changes that were made

	mu       sync.Mutex // guards Warnings while Apply runs
	Warnings []string

	// Complete is true if all changes were made. Only then are the fields below it set.
	Complete        bool
	After           settings.Report    // the state of the hooks now
	VersionProblems []settings.Finding // why the installed version cannot run the hooks
	Obstacles       []settings.Finding // what keeps agents from answering in spite of --allow
	Remains         Remains            // set by a removal
}

// Remains is what a removal has left in place.
type Remains struct {
	Bindings []app.BindingStatus // the subscriptions of the hook's subscribers, except their mailboxes
	Unknown  bool                // the database could not be read, so Bindings is empty
	Plugin   settings.Plugin     // the plugin that delivers now; zero if there is none
}

// Apply changes the database and the files, host by host. It stops at the first error, and then still
// reports what it has done.
func (plan *Plan) Apply(ctx context.Context) (report Report, err error) {
	for _, p := range plan.Hosts {
		outcome := &Outcome{HostPlan: p}
		report.Hosts = append(report.Hosts, outcome)

		err := plan.applyHost(ctx, outcome)
		plan.switchWaking(ctx, outcome)
		plan.stopPolling(ctx, outcome)
		if err != nil {
			return report, err
		}
		plan.recordHooks(ctx, outcome)
		plan.review(ctx, outcome)
	}

	if !plan.Request.Remove {
		if err := plan.approveServers(ctx, &report); err != nil {
			return report, err
		}
		plan.restartPoller(ctx, &report)
	}
	if r := plan.Request; r.Watch == settings.On || r.NamesSessions() && r.Recipe == recipes.Watch {
		var refusal error
		if report.KeepsAwake, refusal = plan.deps.keepsAwake(ctx); refusal != nil {
			report.Warnings = append(report.Warnings, "this machine may go to sleep while agents wait: "+refusal.Error())
		}
	}
	if plan.Request.Notify {
		plan.turnOnNotifications(&report)
	}
	if plan.Request.Remove {
		report.KeptSettings = plan.keptSettings()
	} else {
		report.ToDo = append(plan.stepsLeft(ctx, report.Hosts), report.ToDo...)
	}
	if plan.Request.NamesSessions() {
		report.Trial = plan.trial(ctx, report.Hosts)
	}
	return report, nil
}

func (plan *Plan) applyHost(ctx context.Context, o *Outcome) error {
	if plan.Request.NamesSessions() || plan.Request.Allow == settings.On {
		if err := createDatabase(ctx, plan.deps.Database, o.warn); err != nil {
			return err
		}
	}
	if err := plan.subscribe(ctx, o); err != nil {
		return err
	}
	return plan.applyChanges(o)
}

// applyChanges changes the files of a host, and removes the folders that this leaves empty.
func (plan *Plan) applyChanges(o *Outcome) error {
	folders := o.Host.Folders(plan.Request.Place)
	for _, change := range o.Changes {
		if err := change.Apply(); err != nil {
			return err
		}
		o.Applied = append(o.Applied, change)
	}
	folders.Tidy(o.Applied, plan.Request.Remove)
	return nil
}

// warn adds a warning. The store may call it from several goroutines.
func (o *Outcome) warn(line string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.Warnings = append(o.Warnings, line)
}

// createDatabase creates the database, since a sandbox can only open a folder that exists.
func createDatabase(ctx context.Context, db Database, warn func(string)) error {
	_, path, err := db.Configuration()
	if err != nil {
		return err
	}
	return db.WithStore(ctx, path, func(w trouble.Warning) { warn(w.Line()) }, func(store service.Store) error {
		if exists, err := db.Exists(ctx); exists || err != nil {
			return err
		}
		return store.Update(ctx, func(storage.Writer) error { return nil })
	})
}

// review fills in the rest of an Outcome after all changes for its host have succeeded. It checks
// the hooks again, and adds notes about features that were turned off.
func (plan *Plan) review(ctx context.Context, o *Outcome) {
	r := plan.Request
	o.Complete = true
	o.After = o.Host.Check(r.Place, settings.Expected{Wake: o.Wakes})

	if r.Watch == settings.Off && watchesBuilds(o.Before) {
		o.note("sessions no longer hear of their branches on " + strings.Join(append([]string{"GitHub"}, plan.deps.OtherServers(r)...), ", "))
	}
	if r.Wake == settings.Off {
		if still := o.Host.StillWakes(r.Place); still != nil {
			o.note(still[0].What + "; " + still[0].Remedy)
		} else if o.Before.Wakes {
			o.note("waking is off, even for the sessions that are open now")
		}
	}

	if r.Remove {
		o.Remains = plan.remains(ctx, o.Host, o.Changes[0])
	} else {
		o.VersionProblems = o.Host.CheckVersion(ctx, o.After)
	}
	if r.Allow == settings.On && o.Host.CanAllow(r.Place) {
		plan.reviewAllow(o)
	}
}

// reviewAllow says whether agents can answer now that --allow has been applied (SES-3.3).
func (plan *Plan) reviewAllow(o *Outcome) {
	place := plan.Request.Place
	in, whyClosed := AgentInbox(plan.deps.Database, place, o.After.Binary)
	for _, f := range o.Host.Obstacles(place, in, o.Role) {
		if f.State == settings.Bad {
			o.Obstacles = append(o.Obstacles, f)
		} else {
			o.note(f.What)
		}
	}

	may := "agents may answer unattended"
	if len(o.Obstacles) > 0 {
		may = "agents cannot answer unattended yet"
	}
	switch {
	case !o.Host.Sandboxed():
		o.note(may)
	case in.Folder == "":
		o.note(may + "; in a sandbox only with the MCP tools, because " + whyClosed)
	default:
		o.note(may + "; " + AllowCost)
	}
}

// Usable reports whether the host's version and settings let it run the hooks.
func (o *Outcome) Usable() bool { return len(o.VersionProblems) == 0 && len(o.After.SwitchedOff) == 0 }

// remains returns the subscriptions and the plugin that are left after a host's hooks were removed.
// removal is the change that removed them.
func (plan *Plan) remains(ctx context.Context, h settings.Settings, removal *settings.Change) (left Remains) {
	place := plan.Request.Place
	if plugin, ok := h.Plugin(place); ok && h.ServedSubscriber(place) == "" {
		left.Plugin = plugin
	}

	if removal.IsEmpty() {
		return left
	}
	contents, err := plan.deps.ReadDatabase(ctx, removal.Flags)
	if err != nil {
		left.Unknown = true
		return left
	}

	for _, who := range removal.Subscribers {
		for _, b := range contents.Bindings {
			if b.Subscriber == who && inbox.MailboxOwner(b.Subscription) != who {
				left.Bindings = append(left.Bindings, b)
			}
		}
	}
	return left
}

// KeptSetting is a key of tundish's own configuration that init can write, and that a removal leaves.
type KeptSetting struct{ Key, File string }

// keptSettings returns the settings that are left once no host is set up. They stay because the user may
// have written or changed them, and because other commands use them too (SETUP-5).
func (plan *Plan) keptSettings() (kept []KeptSetting) {
	db := plan.deps.Database
	if len(ConfiguredHosts(plan.Request.Place)) > 0 {
		return nil
	}
	configuration, _, _ := db.Configuration() // without one, nothing is kept
	file, _ := db.ConfigurationFile()
	if configuration.Watch.Trust != nil {
		kept = append(kept, KeptSetting{"watch.trust", file})
	}
	if len(plan.deps.OtherServers(plan.Request)) > 0 {
		kept = append(kept, KeptSetting{"watch.hosts", file})
	}
	if notify, err := db.NotifySettings(); err == nil && notify.Command != nil {
		file, _ := db.UserFile() // it has just been read
		kept = append(kept, KeptSetting{"notify.command", file})
	}
	return kept
}
