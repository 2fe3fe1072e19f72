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
