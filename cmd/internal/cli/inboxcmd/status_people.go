package inboxcmd

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// watchStatus redraws the status on a terminal whenever it changes, until the user types q or a
// signal arrives (SEE-1).
func watchStatus(ctx context.Context, env *cli.Env, s *service.Service, all bool) error {
	ctx, stop := cli.UntilSignal(ctx)
	defer stop()
	ctx, keys := env.UntilQuit(ctx)
	defer keys.Restore()

	shown := ""
	err := s.Wait(ctx, func(ctx context.Context, _ bool) (app.Step, error) {
		text, err := statusText(ctx, env, s, all)
		if err != nil || text == shown {
			return app.Rest, err
		}

		keys.Restore()
		defer keys.Listen()
		if env.Colours() {
			env.ClearScreen()
		} else if shown != "" {
			env.Print("\n")
		}
		env.Print("%s", text)
		shown = text
		return app.Rest, env.Flush()
	})

	if errors.Is(err, cli.ErrQuit) {
		return nil
	}
	return cli.ExitBySignal(err)
}

// personName returns the name under which the user of this shell gets mail (SEE-1).
func personName(env *cli.Env) string { return cli.Person(env.Getenv(host.NameVariable)) }

// NoMailText returns the text to show while there are neither agents nor queues.
func NoMailText(env *cli.Env) string {
	if h, ok := env.ConnectedHost(); ok {
		return "There is no mail yet. " + h.Title + " is set up; to get an agent, run: " + h.Start + "\n"
	}
	return "There is no mail yet. To connect an agent: " + env.CommandLine("init") + "\n"
}

// AgentsText returns the tables of agents and of their sessions for a terminal (SES-8).
func AgentsText(env *cli.Env, agents []service.Agent) string {
	sessions := cli.Table{Head: []string{"SESSION", "STATE", "HOST", "BRANCH", "FOLDER"}, Prose: []int{4}}
	for _, a := range agents {
		for _, s := range a.Wake.Sessions {
			folder := humanize.Path(s.Folder, env.Getenv("HOME"))
			state := stateText(s, env.Clock.Now().Local())
			sessions.Rows = append(sessions.Rows, []string{a.Name, state, s.Host, domain.Escape(s.Branch), domain.Escape(folder)})
			for _, branch := range s.Pushed {
				if !branch.Same(s.Upstream) || branch.Branch != s.Branch {
					name := branch.Branch + branch.OnServer(append(slices.Clip(s.Pushed), s.Upstream))
					sessions.Rows = append(sessions.Rows, []string{"", "", "", domain.Escape(name), "pushed to " + domain.Escape(branch.Repo)})
				}
			}
		}
	}

	text := env.TableText(agentTable(env, agents, env.Clock.Now()))
	if len(sessions.Rows) > 0 {
		text += "\n" + env.TableText(sessions)
	}
	return text
}

func stateText(s session.Session, now time.Time) string {
	switch {
	case !s.LimitedUntil.IsZero():
		return "limited until " + humanize.Clock(s.LimitedUntil.Unix(), now)
	case s.StoppedBy != "":
		return "stopped: " + string(s.StoppedBy)
	case !s.PausedUntil.IsZero() && s.State == session.Idle:
		return "paused until " + humanize.Clock(s.PausedUntil.Unix(), now)
	case !s.ReminderAt.IsZero():
		return "idle, reminder " + humanize.Clock(s.ReminderAt.Unix(), now)
	}
	return string(s.State)
}

func agentTable(env *cli.Env, agents []service.Agent, now time.Time) cli.Table {
	t := cli.Table{Head: []string{"AGENT", "UNREAD", "OLDEST", "LEASED", "LAST MAIL", "LISTENING", "WOKEN TODAY"}}
	you := personName(env)
	for _, a := range agents {
		oldest, last := "", "never"
		if a.Unread > 0 {
			oldest = a.Qualify(humanize.Short(a.Age))
		}
		if a.LastDelivery != 0 {
			last = humanize.Short(now.Unix()-a.LastDelivery) + " ago"
		}
		t.Rows = append(t.Rows, []string{a.Name, a.Figure(a.Unread), oldest, number(a.Leased), last, listeningText(a, you), strconv.Itoa(a.Wake.WakeUpsToday)})
	}
	return t
}

// listeningText returns the cell of the column LISTENING, which says when or where new mail is
// read. you is the user's name.
func listeningText(a service.Agent, you string) string {
	isStopped := len(a.Wake.Sessions) == 1 && a.Wake.Sessions[0].StoppedBy != "" // its waiter runs, but wakes nobody
	switch {
	case a.Wake.CanWake && !isStopped:
		return "yes"
	case a.Wake.HasPageOpen:
		return "web page"
	case a.Name == you:
		return "you"
	case a.Closed():
		return "closed"
	case a.Leased > 0 && len(a.Wake.Sessions) == 0:
		return "working"
	case a.HasNoHooks():
		return "no hooks"
	case a.TakesPrompts():
		return "next prompt"
	}
	return "next pull"
}

func queueTable(queues []service.Queue, now int64) cli.Table {
	t := cli.Table{Head: []string{"QUEUE", "ITEMS", "SCHEDULED", "READ BY"}, Prose: []int{3}}
	for _, q := range queues {
		scheduled := ""
		if q.Scheduled > 0 {
			scheduled = number(q.Scheduled) + ", next " + humanize.Distance(q.NextAt, now)
		}
		t.Rows = append(t.Rows, []string{domain.Escape(q.Queue), number(q.Items), scheduled, strings.Join(q.Readers, ", ")})
	}
	return t
}

func subscriptionTable(bindings []app.BindingStatus, all app.Overview, bounds service.Bounds, now int64) cli.Table {
	unread := map[[2]string]int64{} // counted after filtering, unlike a binding's Unread
	dead := map[string]int64{}      // all of them, whereas a binding counts those that no pull has reported
	for _, sub := range all.Subscriptions {
		dead[sub.Subscription] = sub.Parked
		for _, lag := range sub.Subscribers {
			unread[[2]string{sub.Subscription, lag.Subscriber}] = lag.Unread
		}
	}

	t := cli.Table{
		Head:  []string{"SUBSCRIPTION", "SUBSCRIBER", "QUEUE", "POSITION", "UNREAD", "DUE", "DEAD", "DROPPED", "ERRORS", "LAST ERROR"},
		Prose: []int{9},
	}
	var remarks []string
	for _, b := range bindings {
		t.Rows = append(t.Rows, []string{
			b.Subscription, b.Subscriber, domain.Escape(b.Queue), number(b.Cursor), number(unread[[2]string{b.Subscription, b.Subscriber}]),
			humanize.Distance(max(b.NextAt, now), now), number(dead[b.Subscription]), number(b.Counts.Dropped), number(b.Counts.Errors), statusError(b),
		})

		remark := ""
		if bounds.Of(b.Subscription, b.Subscriber).UnreadIsBound {
			remark = "or fewer"
		}
		remarks = append(remarks, remark)
	}
	return withRemarksOnUnread(t, remarks)
}

// withRemarksOnUnread adds a column after UNREAD, unless all of its cells would be empty. So the figures stay aligned.
func withRemarksOnUnread(t cli.Table, remarks []string) cli.Table {
	if strings.Join(remarks, "") == "" {
		return t
	}

	at := slices.Index(t.Head, "UNREAD") + 1
	t.Head = slices.Insert(t.Head, at, "NOTE")
	t.Prose = []int{len(t.Head) - 1}
	for i, remark := range remarks {
		t.Rows[i] = slices.Insert(t.Rows[i], at, remark)
	}
	return t
}

// leaseTable lists the jobs that are running, waiting for a retry, or dead.
func leaseTable(subs []app.SubscriptionStatus, now time.Time) cli.Table {
	t := cli.Table{Head: []string{"ITEM", "SUBSCRIPTION", "STATE", "ATTEMPTS", "LEASED TO"}}
	add := func(l inbox.Lease, state, holder string) {
		t.Rows = append(t.Rows, []string{number(l.Item), l.Subscription, state, number(l.Attempts), holder})
	}
	more := func(sub app.SubscriptionStatus, all int64, listed int, what string) {
		if left := all - int64(listed); left > 0 {
			t.Rows = append(t.Rows, []string{"…", sub.Subscription, number(left) + " more " + what, "", ""})
		}
	}

	for _, sub := range subs {
		for _, l := range sub.Leases {
			state := "leased until "
			if l.Owner == "" {
				state = "retrying at "
			}
			add(l, state+humanize.Clock(l.Until, now), l.Owner)
		}
		more(sub, sub.Leased, len(sub.Leases), "leases")
		for _, l := range sub.ParkedItems {
			add(l, "dead since "+humanize.Clock(l.Until, now), "")
		}
		more(sub, sub.Parked, len(sub.ParkedItems), "dead")
	}
	return t
}

func number(n int64) string { return strconv.FormatInt(n, 10) }
