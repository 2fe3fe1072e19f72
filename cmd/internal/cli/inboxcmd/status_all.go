package inboxcmd

import (
	"context"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
)

// printOverview prints the output of status --all in the format for scripts (VIEW-9).
func printOverview(ctx context.Context, env *cli.Env, s *service.Service) error {
	status, err := s.Status(ctx, personName(env))
	if err != nil {
		return err
	}

	for _, finding := range status.NeedsUser {
		line := findingOverview{"need", finding.Text, env.CommandLine(finding.ScriptCommand()...)}
		env.PrintResult(line, "need\t%s\t%s\n", domain.Escape(line.Text), domain.Escape(line.Command))
	}
	noteRemedies(env, append(status.NeedsUser, status.WaitingMail...))

	now := env.Clock.Now().Unix()
	for _, sub := range status.Overview.Subscriptions {
		if env.JSON {
			env.PrintJSON(overviewOf(sub, status.Bounds, now))
		} else {
			printSubscription(env, sub, status.Bounds, now)
		}
		if sub.Broken != "" {
			env.Note("the rules of %s cannot be used: %s", sub.Subscription, sub.Broken)
		}
	}

	for _, q := range status.Overview.Queues {
		env.PrintResult(queueOverview{"queue", q},
			"queue\t%s\titems=%d\tscheduled=%d\tnext_at=%d\n", domain.Escape(q.Queue), q.Items, q.Scheduled, q.NextAt)
	}
	if env.JSON {
		for _, branch := range status.Branches {
			env.PrintJSON(branchOverview{"branch", service.BranchInfoOf(branch), branch.Wait.Excerpt, status.IsSetAside(branch.Upstream)})
		}
	}
	return nil
}

func printSubscription(env *cli.Env, sub app.SubscriptionStatus, bounds service.Bounds, now int64) {
	env.Print("subscription\t%s\tqueue=%s\tshare=%s\tsubscribers=%d\tunread=%d\tage=%d\tleased=%d\tparked=%d%s\n",
		sub.Subscription, domain.Escape(sub.Queue), string(sub.Share), len(sub.Subscribers), sub.Unread, sub.Age, sub.Running, sub.Parked,
		bounds.OfSubscription(sub.Subscription).Field())
	for _, lag := range sub.Subscribers {
		env.Print("subscriber\t%s\t%s\tunread=%d\tage=%d\tnext_at=%d%s\n", sub.Subscription, lag.Subscriber, lag.Unread, lag.Age, lag.NextAt,
			bounds.Of(sub.Subscription, lag.Subscriber).Field())
	}

	for _, l := range sub.Leases {
		owner := l.Owner
		if owner == "" {
			owner = "-" // the item was nacked, and nobody holds it during the delay
		}
		env.Print("lease\t%s\t%s\titem=%d\tuntil=%d\tage=%d\tattempts=%d\n", sub.Subscription, owner, l.Item, l.Until, now-l.Granted, l.Attempts)
	}
	if more := sub.Leased - int64(len(sub.Leases)); more > 0 {
		env.Print("lease\t%s\tmore=%d\n", sub.Subscription, more)
	}

	for _, l := range sub.ParkedItems {
		env.Print("parked\t%s\titem=%d\tattempts=%d\tsince=%d\n", sub.Subscription, l.Item, l.Attempts, l.Until)
	}
	if more := sub.Parked - int64(len(sub.ParkedItems)); more > 0 {
		env.Print("parked\t%s\tmore=%d\n", sub.Subscription, more)
	}
}

type findingOverview struct {
	Kind    string `json:"kind"`
	Text    string `json:"text"`
	Command string `json:"command"` // a command that helps
}

type subscriptionOverview struct {
	Kind          string        `json:"kind"`
	Subscription  string        `json:"subscription"`
	Queue         string        `json:"queue"`
	Share         string        `json:"share"`
	Unread        int64         `json:"unread"`
	Age           int64         `json:"age"`
	Leased        int64         `json:"leased"`
	Parked        int64         `json:"parked"`
	Subscribers   []app.Lag     `json:"subscribers"`
	Leases        []leaseHolder `json:"leases"`                 // at most 1,000, including those that only delay a retry
	ParkedItems   []parkedItem  `json:"parked_items,omitempty"` // the first 100; Parked is the total
	Broken        string        `json:"broken,omitempty"`
	Paused        bool          `json:"paused,omitempty"`
	UnfinishedAge int64         `json:"unfinished_age,omitempty"`
	service.Bound
}

type leaseHolder struct {
	Item     int64  `json:"item"`
	Owner    string `json:"owner"`
	Until    int64  `json:"until"`
	Age      int64  `json:"age"`
	Attempts int64  `json:"attempts"`
}

type parkedItem struct {
	Item     int64 `json:"item"`
	Attempts int64 `json:"attempts"`
	Since    int64 `json:"since"` // when its last lease ended
}

type branchOverview struct {
	Kind string `json:"kind"`
	service.BranchInfo
	Excerpt  string `json:"excerpt,omitempty"`
	SetAside bool   `json:"set_aside,omitempty"`
}

type queueOverview struct {
	Kind string `json:"kind"`
	app.QueueStatus
}

func overviewOf(sub app.SubscriptionStatus, bounds service.Bounds, now int64) subscriptionOverview {
	all := subscriptionOverview{
		Kind: "subscription", Subscription: sub.Subscription, Queue: sub.Queue, Share: string(sub.Share),
		Unread: sub.Unread, Age: sub.Age, UnfinishedAge: sub.UnfinishedAge, Leased: sub.Running, Parked: sub.Parked, Broken: sub.Broken, Paused: sub.Paused,
		Subscribers: append([]app.Lag{}, sub.Subscribers...), Leases: []leaseHolder{}, Bound: bounds.OfSubscription(sub.Subscription),
	}
	for _, l := range sub.Leases {
		all.Leases = append(all.Leases, leaseHolder{l.Item, l.Owner, l.Until, now - l.Granted, l.Attempts})
	}
	for _, l := range sub.ParkedItems {
		all.ParkedItems = append(all.ParkedItems, parkedItem{l.Item, l.Attempts, l.Until})
	}
	return all
}
