package jobs

import (
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: LIB-11.1
func TestAJobsStateFollowsFromAckLeaseExpiryAndPosition(t *testing.T) {
	const now = 100
	sub := inbox.Subscription{Scan: 5, Rules: inbox.Rules{Share: inbox.One, MaxAttempts: 2}}
	scanned, expired := inbox.Item{ID: 5}, inbox.Item{ID: 6, ExpiresAt: now}
	lease := func(owner string, until, attempts int64) *inbox.Lease {
		return &inbox.Lease{Owner: owner, Until: until, Attempts: attempts}
	}
	for name, c := range map[string]struct {
		facts Facts
		want  string
	}{
		"scheduled":                   {Facts{}, "waiting"},
		"after the position":          {Facts{Item: inbox.Item{ID: 6}}, "waiting"},
		"passed over":                 {Facts{Item: scanned}, "skipped"},
		"acked":                       {Facts{Item: scanned, Ack: &inbox.Ack{}}, "done"},
		"in its last attempt":         {Facts{Item: scanned, Lease: lease("w", now+1, 2)}, "running"},
		"in a backoff":                {Facts{Item: scanned, Lease: lease("", now+1, 1)}, "retrying"},
		"crashed":                     {Facts{Item: scanned, Lease: lease("w", now, 1)}, "retrying"},
		"crashed in its last attempt": {Facts{Item: scanned, Lease: lease("w", now, 2)}, "dead"},
		"expired unread":              {Facts{Item: expired}, "skipped"},
		"expired in a backoff":        {Facts{Item: expired, Lease: lease("", now+1, 1)}, "skipped"},
		"expired while it runs":       {Facts{Item: expired, Lease: lease("w", now+1, 1)}, "running"},
		"expired after its ack":       {Facts{Item: expired, Ack: &inbox.Ack{}}, "done"},
		"expired after it was parked": {Facts{Item: expired, Lease: &inbox.Lease{Parked: true}}, "dead"},
	} {
		c.facts.Subscription, c.facts.Now = sub, now
		if got := c.facts.State().OfJob(); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
