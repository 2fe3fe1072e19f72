package agentcmd

import (
	"cmp"
	"context"
	"os"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/agent"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// checkHost prints the state of the hook. It returns an error if the hook is missing or
// would not deliver (SETUP-6).
func (s *setup) checkHost(ctx context.Context, host agent.Host) error {
	report := agent.Check(host, s.place, s.as)
	adviseInit(ctx, s.env, host, s.place, s.as, &report)
	report.Add(host.CheckVersion(ctx)...)
	for _, f := range hookMail(ctx, s.env, report) {
		report.Add(f)
	}
	if len(s.env.GlobalFlags()) > 0 {
		if f, differ := otherDatabase(s.env, report); differ {
			f.State, f.Remedy = agent.Bad, "run "+host.Init(s.place, report.Subscriber, s.env.GlobalFlags(), "--no-subscribe")
			if report.Auto {
				f.Remedy = "run " + host.Init(s.place, "", s.env.GlobalFlags(), "--replace")
			}
			report.Add(f)
			report.InPlace = false
		}
	}
	if s.off("wake", s.wake) {
		report.Add(host.StillWakes(s.place)...)
	}
	report.Add(s.checkInstructions(host, report)...)
	if s.env.JSON {
		s.env.PrintJSON(report)
	} else {
		for _, f := range report.Findings {
			printFinding(s.env, host.Name, f)
		}
	}
	if report.Delivers {
		return nil
	}
	return cli.Silent(&domain.Error{Code: domain.IO, Text: "the hook of " + host.Title + " would not deliver"})
}

// printFinding prints one line: the state, what was checked, and the remedy.
func printFinding(env *cli.Env, about string, f agent.Finding) {
	remedy := ""
	if f.Remedy != "" {
		remedy = "; " + f.Remedy
	}
	env.Print("%-7s %s: %s\n", f.State, about, domain.Escape(f.What+remedy))
}

// mailbox has the facts about a database that messages about hooks need.
type mailbox struct {
	path     string // as messages name it
	none     bool   // there is no database
	bindings []app.BindingStatus
	queue    string // one to subscribe to: of the database, if it has one
}

// openMailbox reads the database that global flags name. It creates none.
func openMailbox(ctx context.Context, env *cli.Env, flags []string) (m mailbox, err error) {
	m.queue = "ci"
	there := env.WithFlags(flags)
	settings, path, err := there.Configuration()
	if err != nil {
		return m, err
	}
	m.path = cli.Label(path)
	if there.FailedServer != "" && there.FailedServer == path {
		return m, &domain.Error{Code: domain.IO, Text: "the server failed before"}
	}
	if info, err := os.Stat(path); !address.Is(path) && (err != nil || info.Size() == 0) {
		m.none = true
		return m, nil
	}
	err = there.WithStore(ctx, path, func(string) {}, func(store cli.Store) error {
		in, err := there.Inbox(store, settings)
		if err != nil {
			return err
		}
		if m.bindings, err = in.Status(ctx); err != nil {
			return err
		}
		queues, err := in.Queues(ctx)
		for _, q := range queues {
			if inbox.CheckSubscription(q.Queue) == nil {
				m.queue = q.Queue
				break
			}
		}
		return err
	})
	return m, err
}

// of returns the subscriptions of a subscriber.
func (m mailbox) of(who string) (names []string) {
	for _, b := range m.bindings {
		if b.Subscriber == who {
			names = append(names, b.Subscription)
		}
	}
	return names
}

// subscribe returns a command that gives a subscriber a subscription: an existing one
// with its rules, or a new one.
func (m mailbox) subscribe(who string, flags []string) string {
	for _, b := range m.bindings {
		if inbox.MailboxOwner(b.Queue) == "" { // else it has the messages of another agent
			return agent.Call(flags, "subscribe", b.Subscription, "--as", who)
		}
	}
	return agent.Call(flags, "subscribe", m.queue, "--as", who, "--queue", m.queue)
}

// stranded reports mail to the name that sessions have with the plugin, if the hook is for
// another one (SETUP-10).
func (m mailbox) stranded(report agent.Report) []agent.Finding {
	box, _ := inbox.Mailbox(report.Host) // its name is valid
	i := slices.IndexFunc(m.bindings, func(b app.BindingStatus) bool { return b.Subscription == box && b.Unread > 0 })
	if i < 0 || report.Auto || report.Plugin != "" || slices.Contains(m.of(report.Subscriber), box) {
		return nil
	}
	return []agent.Finding{{
		State: agent.Note, What: "the hook does not pull for " + report.Host + ", which has " + humanize.Count(m.bindings[i].Unread, "unread message"),
		Remedy: "to let " + report.Subscriber + " read that mail: " +
			agent.Call(report.Flags, "subscribe", box, "--as", report.Subscriber, "--queue", box, "--share", "one"),
	}}
}

// sharing says for which other agents a hook pulls in sessions with their names. It names at
// most 5.
func (m mailbox) sharing(who string) []agent.Finding {
	var others []string
	for _, b := range m.bindings {
		if b.Subscriber != who && b.Subscriber != cli.Person("") && inbox.MailboxOwner(b.Queue) == b.Subscriber {
			others = append(others, b.Subscriber)
		}
	}
	if len(others) == 0 {
		return nil
	}
	if len(others) > 5 {
		others = append(others[:5], "…")
	}
	what := "in sessions that start with " + agent.NameVariable + "=NAME, the hook pulls for that agent, such as " + strings.Join(others, ", ")
	return []agent.Finding{{State: agent.Good, What: what}}
}

// hookMail checks whether the subscriber of a hook has a subscription in the database of
// the hook (SETUP-6).
func hookMail(ctx context.Context, env *cli.Env, report agent.Report) []agent.Finding {
	who := report.Subscriber
	if who == "" && !report.Auto {
		return nil // there is no hook, or it was said
	}
	m, err := openMailbox(ctx, env, report.Flags)
	if err != nil {
		return []agent.Finding{{State: agent.Bad, What: "the mail of " + cmp.Or(who, "sessions") + " cannot be looked at: " + err.Error()}}
	}
	names := m.of(who)
	switch {
	case who == "":
		return []agent.Finding{{State: agent.Good, What: "each session gets a name of its own, and its mail from " + m.path}}
	case len(names) > 0:
		good := agent.Finding{State: agent.Good, What: who + " subscribes to " + strings.Join(names, ", ") + " in " + m.path}
		return append(m.stranded(report), append([]agent.Finding{good}, m.sharing(who)...)...)
	case report.Plugin != "":
		return []agent.Finding{{
			State: agent.Note, What: who + " gets only messages, and had none yet",
			Remedy: "for items of a queue, run " + m.subscribe(who, report.Flags),
		}}
	case m.none:
		return []agent.Finding{{
			State: agent.Bad, What: "there is no database at " + m.path + ", where the hook pulls for " + who,
			Remedy: "for example, run " + m.subscribe(who, report.Flags),
		}}
	}
	return []agent.Finding{{
		State: agent.Bad, What: who + ", for whom the hook pulls, has no subscription in " + m.path,
		Remedy: "for example, run " + m.subscribe(who, report.Flags),
	}}
}

// otherDatabase returns a finding if a hook uses another database than this call.
func otherDatabase(env *cli.Env, report agent.Report) (f agent.Finding, differ bool) {
	if report.Subscriber == "" && !report.Auto {
		return f, false
	}
	_, hooks, err := env.WithFlags(report.Flags).Configuration()
	if err != nil {
		return f, false // hookMail says so
	}
	_, ours, err := env.Configuration()
	if err != nil {
		return f, false
	}
	hooks, ours = cli.Label(hooks), cli.Label(ours)
	f = agent.Finding{State: agent.Note, What: "the hook uses " + hooks + ", this looks at " + ours}
	return f, !sameFile(hooks, ours)
}

// adviseInit adds a remedy to the report about a host without a hook: a call of init that
// works as it is.
func adviseInit(ctx context.Context, env *cli.Env, host agent.Host, place agent.Place, who string, report *agent.Report) {
	if report.Absent() {
		report.Findings[0].Remedy = "run " + initLine(ctx, env, host, place, who)
	}
}

func initLine(ctx context.Context, env *cli.Env, host agent.Host, place agent.Place, who string) string {
	flags := env.GlobalFlags()
	m, _ := openMailbox(ctx, env, flags)                                  // init will say what is wrong with it
	role := slices.IndexFunc(m.bindings, func(b app.BindingStatus) bool { // the names of sessions have a dot
		return inbox.MailboxOwner(b.Queue) == "" && !strings.Contains(b.Subscriber, ".") && !slices.Contains(agent.Names(), b.Subscriber)
	})
	if who == "" && role >= 0 {
		who = m.bindings[role].Subscriber
	}
	var more []string
	if who != "" && !slices.ContainsFunc(m.bindings, func(b app.BindingStatus) bool { return b.Subscriber == who }) {
		more = []string{"--queue", m.queue}
	}
	return host.Init(place, who, flags, more...)
}
