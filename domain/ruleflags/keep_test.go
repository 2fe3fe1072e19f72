package ruleflags

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/table"
)

func commandWords(flags []Flag) string { return strings.Join(Words(flags), " ") }

// Rules: CMD-2.6, CMD-2.15
func TestOnlyAWorkersSubscriptionKeepsOmittedRules(t *testing.T) {
	type call struct {
		stored    inbox.Subscription
		hasWorker bool
		change    Change
	}
	type result struct{ rules, kept string }
	repeated := call{
		stored:    inbox.Subscription{Rules: WithDefaults(inbox.Rules{Queue: "q", Filter: ".id", MaxAttempts: 9})},
		hasWorker: true,
		change:    NonZero(inbox.Rules{Queue: "q", MaxAttempts: 5}),
	}
	replaced := result{rules: "--max-attempts 5"}

	check := table.Of(t, repeated, func(c call) result {
		outcome := c.change.OnQueue(c.stored, c.hasWorker)
		return result{commandWords(Of(outcome.Rules)), commandWords(outcome.Kept)}
	})
	check("a worker has started", result{rules: "--max-attempts 5 --filter .id", kept: "--filter .id"}, nil)
	check("none has", replaced, func(c *call) { c.hasWorker = false })
	check("the call names another queue", replaced, func(c *call) { c.change.Values.Queue = "other" })
	check("the stored rules are damaged", replaced, func(c *call) { c.stored.Broken = "damaged" })
	check("the call names an empty filter", replaced, func(c *call) { c.change.Names = []string{"max-attempts", "filter"} })
}

// Rules: CMD-2.16
func TestRemovingARuleLeavesValidRules(t *testing.T) {
	ordered := WithDefaults(inbox.Rules{Queue: "q", Share: inbox.One, Consume: inbox.OnAck, OrderByKey: true, Lease: 60, Limit: 1, Every: 5})
	digest := WithDefaults(inbox.Rules{Queue: "q", Select: inbox.Latest, Limit: 3})
	for _, row := range []struct {
		rules      inbox.Rules
		name, want string
	}{
		{ordered, "order-by-key", "--order-by-key=false"},
		{ordered, "lease", "--lease 10m"},
		{ordered, "limit", "--limit 0"},
		{ordered, "every", "--every 0"},
		{ordered, "share", "--share all --order-by-key=false"},
		{ordered, "consume", "--consume on-read --order-by-key=false"},
		{digest, "limit", "--select since-last-read --limit 0"},
		{digest, "every", ""},
	} {
		if got := commandWords(Removing(row.rules, row.name)); got != row.want {
			t.Errorf("removing %s from %s: got %q, want %q", row.name, row.rules.JSON(), got, row.want)
		}
	}
}
