package retain

import (
	"testing"

	"github.com/tundish-go/tundish/domain/retention"
)

// Rules: LIB-18.1, RET-8.1
func TestOnlyOneCallerAtATimeChecksTheLimitsOfAQueue(t *testing.T) {
	const recordedAt = 6000
	own, changed := retention.Limits{}, retention.Limits{ByDefault: true}
	for _, test := range []struct {
		name                  string
		queue                 string
		limits                retention.Limits
		now                   int64
		wantFirst, wantSecond string
	}{
		{"in the same second", "q", own, recordedAt, "goes on", "goes on"},
		{"a second later", "q", own, recordedAt + 1, "checks", "goes on"},
		{"after a break", "q", own, recordedAt + maxRenewalSeconds + 1, "checks", "waits"},
		{"with other limits", "q", changed, recordedAt + 1, "checks", "waits"},
		{"for another queue", "other", own, recordedAt, "checks", "waits"},
	} {
		var cache leftLimitsCache
		cache.add("q", limitsAttempt{limits: own, at: recordedAt})
		call := func() string {
			switch isClaimed, otherCall := cache.claim(test.queue, test.limits, test.now); {
			case isClaimed:
				return "checks"
			case otherCall != nil:
				return "waits"
			}
			return "goes on"
		}
		if first, second := call(), call(); first != test.wantFirst || second != test.wantSecond {
			t.Errorf("%s: the first caller %s, and the second %s", test.name, first, second)
		}
	}
}
