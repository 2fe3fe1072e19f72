package retain

import (
	"testing"

	"github.com/tundish-go/tundish/domain/retention"
)

// Rules: LIB-18.1
func TestOnlyOneCallerRenewsLimitsThatWereJustRecorded(t *testing.T) {
	const recordedAt = 6000
	own, changed := retention.Limits{}, retention.Limits{ByDefault: true}
	for _, test := range []struct {
		name                  string
		queue                 string
		limits                retention.Limits
		now                   int64
		wantFirst, wantSecond bool
	}{
		{"in the same second", "q", own, recordedAt, false, false},
		{"a second later", "q", own, recordedAt + 1, true, false},
		{"after a break", "q", own, recordedAt + maxRenewalSeconds + 1, true, true},
		{"with other limits", "q", changed, recordedAt + 1, true, true},
		{"for another queue", "other", own, recordedAt, true, true},
	} {
		var cache leftLimitsCache
		cache.add("q", limitsAttempt{limits: own, at: recordedAt})
		first, second := cache.claim(test.queue, test.limits, test.now), cache.claim(test.queue, test.limits, test.now)
		if first != test.wantFirst || second != test.wantSecond {
			t.Errorf("%s: got %t and %t", test.name, first, second)
		}
	}
}
