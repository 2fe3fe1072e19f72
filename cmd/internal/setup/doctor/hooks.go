package doctor

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/setup"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// CheckHooks checks the hooks of hosts, for init --check (SETUP-6). If the request names no host,
// it checks the hosts that are set up, or all installed hosts if none is. The request's Wake and
// Instructions say whether those features must be on or off.
func CheckHooks(ctx context.Context, deps setup.Deps, r setup.Request) (reports []settings.Report, err error) {
	var hosts []settings.Settings
	if r.Host == "" {
		hosts = setup.ConfiguredHosts(r.Place)
	}
	if len(hosts) == 0 {
		if hosts, err = setup.Hosts(r); err != nil {
			return nil, err
		}
	}
	for _, h := range hosts {
		reports = append(reports, checkHooksOf(ctx, deps, r, h))
	}
	return reports, nil
}

func checkHooksOf(ctx context.Context, deps setup.Deps, r setup.Request, h settings.Settings) settings.Report {
	report := h.Check(r.Place, settings.Expected{Subscriber: r.Role, Wake: r.Wake == settings.On && h.CanWakeAt(r.Place)})
	adviseInit(ctx, deps, h, r.Place, r.Role, &report)
	report.Add(h.CheckVersion(ctx, report)...)
	report.Add(checkSubscriber(ctx, deps, report)...)

	flags := deps.Database.GlobalFlags()
	if mismatch := deps.DatabaseMismatch(report); len(flags) > 0 && mismatch != "" {
		again := h.InitLine(r.Place, report.Subscriber, flags, "--no-subscribe")
		if report.Auto {
			again = h.InitLine(r.Place, "", flags, "--replace")
		}
		report.Add(settings.Finding{State: settings.Bad, What: mismatch, Remedy: "run " + again})
		report.InPlace = false
	}
	if r.Wake == settings.Off {
		report.Add(h.StillWakes(r.Place)...)
	}

	switch { // having or lacking instructions is a fault only if --instructions says otherwise
	case r.Instructions == settings.On:
		report.Add(checkInstructions(deps, h, r.Place, report, settings.Bad)...)
	case r.Instructions == settings.Off && h.HasInstructions(r.Place):
		remedy := "run " + h.InitLine(r.Place, report.Role(), report.Flags, "--instructions=false")
		report.Add(settings.Finding{State: settings.Bad, What: "your instructions still let agents act on mail", Remedy: remedy})
	default:
		report.Add(checkInstructions(deps, h, r.Place, report, "")...)
	}
	return report
}

// checkInstructions reports the state of a host's instructions. If there are none, it returns a finding with
// the state ifMissing, or nothing if that is empty.
func checkInstructions(deps setup.Deps, h settings.Settings, place settings.Place, hook settings.Report, ifMissing settings.State) []settings.Finding {
	place = place.ForUser() // the user's instructions hold in every project
	again := h.InitLine(place, hook.Role(), hook.Flags, "--instructions")
	found := h.CheckInstructions(place, deps.InstructionsText(hook.Flags), again)
	if found == nil && ifMissing != "" && h.CanInstruct(place) {
		const what = "without instructions from you, agents often ask in the terminal before they act on mail"
		return []settings.Finding{{State: ifMissing, What: what, Remedy: "run " + again}}
	}
	return found
}

// checkSubscriber checks whether the subscriber of a hook has a subscription in the hook's database (SETUP-6).
func checkSubscriber(ctx context.Context, deps setup.Deps, hook settings.Report) []settings.Finding {
	who := hook.Subscriber
	if who == "" && !hook.Auto {
		return nil // there is no hook, or the report already says that it lacks --as
	}
	db, err := deps.ReadDatabase(ctx, hook.Flags)
	if err != nil {
		return []settings.Finding{{State: settings.Bad, What: "the mail of " + cmp.Or(who, "sessions") + " cannot be looked at: " + err.Error()}}
	}

	names := subscriptionsOf(db, who)
	subscribe := subscribeLine(db, who, hook.Flags)
	switch {
	case who == "":
		return []settings.Finding{{State: settings.Good, What: "each session gets a name of its own, and its mail from " + db.Label}}
	case len(names) > 0:
		good := settings.Finding{State: settings.Good, What: who + " subscribes to " + strings.Join(names, ", ") + " in " + db.Label}
		return slices.Concat(strandedMail(db, hook), []settings.Finding{good}, otherRoles(db, who, deps.Person))
	case hook.Plugin != "":
		return []settings.Finding{{
			State: settings.Note, What: who + " gets only messages, and had none yet", Remedy: "for items of a queue, run " + subscribe,
		}}
	case db.Missing:
		return []settings.Finding{{
			State: settings.Bad, What: "there is no database at " + db.Label + ", where the hook pulls for " + who,
			Remedy: "for example, run " + subscribe,
		}}
	}
	return []settings.Finding{{
		State: settings.Bad, What: who + ", for whom the hook pulls, has no subscription in " + db.Label,
		Remedy: "for example, run " + subscribe,
	}}
}

func subscriptionsOf(db setup.Contents, who string) (names []string) {
	for _, b := range db.Bindings {
		if b.Subscriber == who {
			names = append(names, b.Subscription)
		}
	}
	return names
}

// subscribeLine returns a command line that subscribes who to an existing subscription, without
// changing its rules. It passes over mailboxes and subscriptions that lease, where a hook would take the messages or
// jobs of others. If there are only those, the command creates a new subscription (SUB-6.2).
func subscribeLine(db setup.Contents, who string, flags []string) string {
	for _, b := range db.Bindings {
		if inbox.MailboxOwner(b.Queue) == "" && !slices.Contains(db.Leasing, b.Subscription) {
			return shell.Call(flags, "subscribe", b.Subscription, "--as", who)
		}
	}
	if slices.Contains(db.Subscriptions, db.ExampleQueue) { // it has no subscribers, and --queue would replace its rules
		return shell.Call(flags, "subscribe", db.ExampleQueue, "--as", who)
	}
	return shell.Call(flags, "subscribe", db.ExampleQueue, "--as", who, "--queue", db.ExampleQueue)
}

// strandedMail reports unread mail that is addressed to the host's name, if the hook pulls for
// another name and so never reads it. Such mail exists because sessions use the host's name while
// the plugin delivers their mail (SETUP-10).
func strandedMail(db setup.Contents, hook settings.Report) []settings.Finding {
	mailbox, _ := inbox.Mailbox(hook.Host) // the name of a host is valid
	i := slices.IndexFunc(db.Bindings, func(b app.BindingStatus) bool { return b.Subscription == mailbox && b.Unread > 0 })
	hookReadsIt := hook.Auto || hook.Plugin != "" || slices.Contains(subscriptionsOf(db, hook.Subscriber), mailbox)
	if i < 0 || hookReadsIt {
		return nil
	}
	return []settings.Finding{{
		State: settings.Note, What: "the hook does not pull for " + hook.Host + ", which has " + humanize.Count(db.Bindings[i].Unread, "unread message"),
		Remedy: "to let " + hook.Subscriber + " read that mail: " +
			shell.Call(hook.Flags, "subscribe", mailbox, "--as", hook.Subscriber, "--share", "one"),
	}}
}

// otherRoles returns a finding that lists up to five agents with a mailbox, other than who and
// person. The hook pulls for one of them instead of who if a session starts with that agent's name
// in [host.NameVariable].
func otherRoles(db setup.Contents, who, person string) []settings.Finding {
	var others []string
	for _, b := range db.Bindings {
		if b.Subscriber != who && b.Subscriber != person && inbox.MailboxOwner(b.Queue) == b.Subscriber {
			others = append(others, b.Subscriber)
		}
	}
	if len(others) == 0 {
		return nil
	}
	if len(others) > 5 {
		others = append(others[:5], "…")
	}
	what := "in sessions that start with " + host.NameVariable + "=NAME, the hook pulls for that agent, such as " + strings.Join(others, ", ")
	return []settings.Finding{{State: settings.Good, What: what}}
}

// adviseInit sets the remedy in a report that has found no hook. The remedy is an init command that
// the user can run unchanged.
func adviseInit(ctx context.Context, deps setup.Deps, h settings.Settings, place settings.Place, role string, report *settings.Report) {
	if report.Absent() {
		report.Findings[0].Remedy = "run " + initLine(ctx, deps, h, place, role)
	}
}

// initLine returns a call of init for a host. If role is empty, it takes a role from the database, if that
// has one.
func initLine(ctx context.Context, deps setup.Deps, h settings.Settings, place settings.Place, role string) string {
	flags := deps.Database.GlobalFlags()
	db, _ := deps.ReadDatabase(ctx, flags) // init will say what is wrong with it
	i := slices.IndexFunc(db.Bindings, func(b app.BindingStatus) bool { return mayBeOfRole(b) && !isWorker(db, b.Subscriber) })
	if role == "" && i >= 0 {
		role = db.Bindings[i].Subscriber
	}

	if role != "" && subscriptionsOf(db, role) == nil {
		return h.InitLine(place, role, flags, "--queue", db.ExampleQueue)
	}
	return h.InitLine(place, role, flags)
}

// firstInitLine returns the init command to suggest to a user who has no hook at all. If the
// database has a role with a mailbox, the command names that role; otherwise it is a plain init. A
// subscriber without a mailbox is never suggested, because it may be a worker, whose items a hook
// would take (SETUP-6.9).
func firstInitLine(ctx context.Context, deps setup.Deps, place settings.Place) string {
	flags := deps.Database.GlobalFlags()
	db, _ := deps.ReadDatabase(ctx, flags) // init will say what is wrong with it
	for _, b := range db.Bindings {
		if mayBeOfRole(b) && hasMailbox(db, b.Subscriber) {
			return exampleHost(place).InitLine(place, b.Subscriber, flags)
		}
	}
	return shell.Call(flags, "init")
}

// exampleHost returns a host to name in an example. It is an installed one, if there is any.
func exampleHost(place settings.Place) settings.Settings {
	if installed, err := setup.Hosts(setup.Request{Place: place}); err == nil {
		return installed[0]
	}
	return settings.All()[0]
}

// isWorker reports whether a subscriber leases items, and lacks the mailbox that init gives to an agent.
func isWorker(db setup.Contents, who string) bool {
	leases := func(name string) bool { return slices.Contains(db.Leasing, name) }
	return slices.ContainsFunc(subscriptionsOf(db, who), leases) && !hasMailbox(db, who)
}

func hasMailbox(db setup.Contents, who string) bool {
	return slices.ContainsFunc(subscriptionsOf(db, who), func(name string) bool { return inbox.MailboxOwner(name) == who })
}

// mayBeOfRole reports whether a binding may belong to a role: its subscriber is not named like a
// session or a host, and its queue is not a mailbox.
func mayBeOfRole(b app.BindingStatus) bool {
	isSession := strings.Contains(b.Subscriber, ".") || slices.Contains(host.Names(), b.Subscriber)
	return inbox.MailboxOwner(b.Queue) == "" && !isSession
}
