package session

import (
	"errors"
	"testing"
	"time"
)

// Rules: HEAL-1.1
func TestOnlyTimeThatPassesOnBothClocksIsSilence(t *testing.T) {
	last := Progress{At: Instant{Unix: 50_000, Awake: 100}}
	for name, c := range map[string]struct {
		last Progress
		now  Instant
		want bool
	}{
		"a recent beat":          {last, Instant{50_059, 159}, false},
		"a minute without one":   {last, Instant{50_060, 160}, true},
		"a night of sleep":       {last, Instant{80_000, 105}, false},
		"the clock is set back":  {last, Instant{10_000, 105}, false},
		"stuck, and set back":    {last, Instant{10_000, 160}, true},
		"another machine's beat": {last, Instant{50_005, 9_000}, false},
		"nothing is recorded":    {Progress{}, Instant{80_000, 9_000}, false},
		"a damaged file":         {Progress{At: Instant{Unix: 50_000}}, Instant{50_060, 5}, true},
	} {
		if got := (Health{PID: 7, Silence: c.last.SilenceAt(c.now)}).IsStuck(); got != c.want {
			t.Errorf("%s: stuck is %t", name, got)
		}
	}
}

// Rules: HEAL-2.4, HEAL-3.2
func TestAProcessThatKeepsDyingIsStartedEverLessOften(t *testing.T) {
	var starts Starts
	for i, wait := range []int{0, 10, 20, 40, 80, 160, 300, 300} {
		starts.Since = time.Duration(wait)*time.Second - 1
		if _, ok := starts.Next(false); ok && i > 0 {
			t.Fatalf("start %d comes before %d s", i+1, wait)
		}
		if count, ok := starts.Next(true); !ok || count != max(i, 1) {
			t.Fatalf("a prompt gets %d, %t after %d starts", count, ok, i)
		}
		starts.Since++
		count, ok := starts.Next(false)
		if !ok || count != i+1 {
			t.Fatalf("after %d s, start %d gets %d, %t", wait, i+1, count, ok)
		}
		starts = Starts{IsStarted: true, Count: count}
		if dead, running := starts.KeepFailing(Health{}), starts.KeepFailing(Health{PID: 7}); dead != (count >= 3) || running != (count >= 4) {
			t.Errorf("after %d starts it is reported: %t, and while it runs: %t", count, dead, running)
		}
	}
	starts.Since = time.Hour
	if count, _ := starts.Next(false); count != 1 || starts.KeepFailing(Health{}) {
		t.Errorf("an hour after the last attempt, the count is %d", count)
	}
}

// Rules: HEAL-1.2
func TestAPulseRecordsOnlyAnErrorThatLasts(t *testing.T) {
	var pulse Pulse
	began, busy := time.Unix(1000, 0), errors.New("busy")
	for _, step := range []struct {
		second int
		err    error
		want   Beat
		isDue  bool
	}{
		{0, busy, Beat{}, true},
		{9, nil, Beat{}, false},
		{25, busy, Beat{}, true},
		{45, busy, Beat{Error: "busy"}, true},
		{46, nil, Beat{}, true},
		{60, nil, Beat{HasSettled: true}, true},
	} {
		now := began.Add(time.Duration(step.second) * time.Second)
		pulse.NoteResult(now, step.err)
		if beat, isDue := pulse.Beat(now); beat != step.want || isDue != step.isDue {
			t.Errorf("at second %d: %+v, due %t", step.second, beat, isDue)
		}
	}
}
