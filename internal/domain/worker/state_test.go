package worker_test

import (
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/worker"
)

// Rules: LIB-11.1
func TestStateFollowsFromAckLeaseExpiryAndPosition(t *testing.T) {
	const now = 100
	sub := inbox.Subscription{Scan: 5, Rules: inbox.Rules{Share: inbox.One, MaxAttempts: 2}}
	scanned, expired := inbox.Item{ID: 5}, inbox.Item{ID: 6, ExpiresAt: now}
	lease := func(owner string, until, attempts int64) *inbox.Lease {
		return &inbox.Lease{Owner: owner, Until: until, Attempts: attempts}
	}
	for name, c := range map[string]struct {
		facts worker.JobFacts
		want  string
	}{
		"scheduled":                   {worker.JobFacts{}, "waiting"},
		"after the position":          {worker.JobFacts{Item: inbox.Item{ID: 6}}, "waiting"},
		"passed over":                 {worker.JobFacts{Item: scanned}, "skipped"},
		"acked":                       {worker.JobFacts{Item: scanned, Acked: true}, "done"},
		"in its last attempt":         {worker.JobFacts{Item: scanned, Lease: lease("w", now+1, 2)}, "running"},
		"in a backoff":                {worker.JobFacts{Item: scanned, Lease: lease("", now+1, 1)}, "retrying"},
		"crashed":                     {worker.JobFacts{Item: scanned, Lease: lease("w", now, 1)}, "retrying"},
		"crashed in its last attempt": {worker.JobFacts{Item: scanned, Lease: lease("w", now, 2)}, "dead"},
		"expired unread":              {worker.JobFacts{Item: expired}, "skipped"},
		"expired in a backoff":        {worker.JobFacts{Item: expired, Lease: lease("", now+1, 1)}, "skipped"},
		"expired while it runs":       {worker.JobFacts{Item: expired, Lease: lease("w", now+1, 1)}, "running"},
		"expired after its ack":       {worker.JobFacts{Item: expired, Acked: true}, "done"},
		"expired after it was parked": {worker.JobFacts{Item: expired, Lease: &inbox.Lease{Parked: true}}, "dead"},
	} {
		c.facts.Subscription = sub
		if got := c.facts.StateAt(now); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
