package humanize_test

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// Rules: SEE-2.1
func TestTimesAreShownAsPeopleReadThem(t *testing.T) {
	now := time.Date(2026, 12, 17, 10, 43, 0, 0, time.FixedZone("here", 3600))
	for seconds, want := range map[int64][2]string{
		0: {"now", "10:43"}, 1: {"in 1 second", "10:43"}, 119: {"in 119 seconds", "10:44"}, 9 * 60: {"in 9 minutes", "10:52"},
		-7199: {"119 minutes ago", "08:43"}, 47 * 3600: {"in 47 hours", "Dec 19 09:43"}, -90 * 86400: {"90 days ago", "Sep 18 10:43"},
		20 * 86400: {"in 20 days", "Jan 6 2027 10:43"},
	} {
		at := now.Unix() + seconds
		if got := [2]string{humanize.Distance(at, now.Unix()), humanize.Clock(at, now)}; got != want {
			t.Errorf("%d seconds: %q, want %q", seconds, got, want)
		}
	}
}
