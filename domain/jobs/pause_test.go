package jobs_test

import (
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: SUB-9.2
func TestOnlySubscriptionsOfJobsCanPause(t *testing.T) {
	row := table.Of(t, inbox.Rules{Queue: "q", Share: inbox.One, Consume: inbox.OnAck}, jobs.CanPause)
	row("it leases", true, nil)
	row("everybody gets each item", false, func(r *inbox.Rules) { r.Share = inbox.All })
	row("it needs no ack", false, func(r *inbox.Rules) { r.Consume = inbox.OnRead })
	row("a mailbox", false, func(r *inbox.Rules) { r.Queue = "mail:ann" })
}

func pausedJobs() inbox.Subscription {
	return inbox.Subscription{Rules: inbox.Rules{Queue: "q", Share: inbox.One, Consume: inbox.OnAck}, Paused: true}
}

// Rules: SUB-9.2
func TestAPauseCountsOnlyWhileThereAreJobs(t *testing.T) {
	row := table.Of(t, pausedJobs(), jobs.IsPaused)
	row("paused", true, nil)
	row("running", false, func(s *inbox.Subscription) { s.Paused = false })
	row("no leases", false, func(s *inbox.Subscription) { s.Rules.Share = inbox.All })
}

// Rules: SUB-9.3
func TestNewRulesKeepAPauseUnlessLeasingStops(t *testing.T) {
	type change struct {
		sub   inbox.Subscription
		rules inbox.Rules
	}
	row := table.Of(t, change{pausedJobs(), pausedJobs().Rules}, func(c change) bool { return jobs.KeepsPause(c.sub, c.rules) })
	row("another queue", true, func(c *change) { c.rules.Queue = "other" })
	row("it was running", false, func(c *change) { c.sub.Paused = false })
	row("it stops leasing", false, func(c *change) { c.rules.Share = inbox.All })
	row("it begins to lease", false, func(c *change) { c.sub.Rules.Share = inbox.All })
	row("its rules are repaired", true, func(c *change) { c.sub.Broken, c.sub.Rules = "no rules", inbox.Rules{Queue: "q"} })
}
