package inbox

import (
	"testing"

	"pgregory.net/rapid"
)

// times are count wake-ups, one each step milliseconds, from first on.
func times(first, step int64, count int) []int64 {
	woken := make([]int64, count)
	for i := range woken {
		woken[i] = first + int64(i)*step
	}
	return woken
}

// Rules: WAKE-6.1, WAKE-6.2
func TestNextWakeRespectsGapsAndTheHourlyLimit(t *testing.T) {
	const now, minute = 10_000_000, 60_000
	for name, c := range map[string]struct {
		woken   []int64
		message bool
		every   int64
		after   int64 // from now on
	}{
		"the first one is immediate":               {nil, false, minute, 0},
		"the first message too":                    {nil, true, minute, 0},
		"an item within the interval":              {[]int64{now - 20_000}, false, minute, 40_000},
		"an item when the interval is over":        {[]int64{now - minute}, false, minute, 0},
		"a message within the interval":            {[]int64{now - 20_000}, true, minute, 0},
		"a message within the pause":               {[]int64{now - 1_000}, true, minute, 2_000},
		"an item under a short interval":           {[]int64{now - 1_000}, false, 1_000, 2_000},
		"a wake-up before the clock was set back":  {[]int64{now + 5_000}, false, minute, 0},
		"a message after 59 in an hour":            {times(now-WakeHour+1, 60_000, 59), true, minute, 0},
		"a message after 60 in an hour":            {times(now-WakeHour+100, 50_000, 60), true, minute, 100},
		"a message after 61 in more than an hour":  {times(now-WakeHour-1, 50_000, 61), true, minute, 49_999},
		"an item after 60 in an hour, times mixed": {append(times(now-1_000_000, 10_000, 30), times(now-2_000_000, 10_000, 30)...), false, minute, 1_600_000},
	} {
		if got := NextWake(c.woken, now, c.message, c.every); got != now+c.after {
			t.Errorf("%s: the next wake-up is %d ms from now, want %d", name, got-now, c.after)
		}
	}
}

// Whatever comes when, wake-ups keep their distance and their number.
// Rules: WAKE-6.1, WAKE-6.2
func TestWakesKeepTheirDistance(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		every := rapid.Int64Range(1, 200_000).Draw(t, "every")
		var woken []int64
		for now := int64(0); len(woken) < 200; {
			now += rapid.Int64Range(0, 30_000).Draw(t, "quiet")
			message := rapid.Bool().Draw(t, "message")
			next := NextWake(woken, now, message, every)
			if again := NextWake(woken, next, message, every); next < now || again != next {
				t.Fatalf("at %d the next wake-up is %d, and at that time %d", now, next, again)
			}
			last := len(woken) - 1
			if last >= 0 && (next-woken[last] < WakePause || !message && next-woken[last] < every) {
				t.Fatalf("a wake-up %d ms after the last one; message %t, every %d", next-woken[last], message, every)
			}
			if len(woken) >= MaxWakes && next-woken[len(woken)-MaxWakes] < WakeHour {
				t.Fatalf("more than %d wake-ups in the hour before %d", MaxWakes, next)
			}
			woken, now = append(woken, next), next
		}
	})
}
