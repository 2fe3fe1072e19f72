package exits

import (
	"math/rand"
	"testing"
	"testing/quick"
	"time"

	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: WORK-3.1, WORK-3.2, WORK-3.3, WORK-3.6
func TestOutcomeOfAnExit(t *testing.T) {
	row := table.Of(t, Exit{Code: 1}, Exit.Outcome)
	row("an error", Failed, nil)
	row("a signal from elsewhere", Failed, func(e *Exit) { e.Code = -1 })
	row("success", Done, func(e *Exit) { e.Code = 0 })
	row("a success that quotes a limit", Done, func(e *Exit) { e.Code, e.Outage = 0, UsageLimit })
	row("a limit behind a pipe", Postponed, func(e *Exit) { *e = Exit{Outage: UsageLimit, EndsWithOutage: true} })
	row("a success that ends with another error", Done, func(e *Exit) { *e = Exit{Outage: ServerError, EndsWithOutage: true} })
	row("the code for a pause", Postponed, func(e *Exit) { e.Code = 75 })
	row("a usage limit", Postponed, func(e *Exit) { e.Outage = UsageLimit })
	row("a server error", Unserved, func(e *Exit) { e.Outage = ServerError })
	row("no network until the timeout", Unserved, func(e *Exit) { e.Stop, e.Outage = ByTimeout, Offline })
}

// Rules: WORK-3.3, WORK-6.1
func TestOnlyTheReasonCountsForAStoppedProgram(t *testing.T) {
	for stop, want := range map[Stop]Outcome{ByShutdown: Interrupted, ByTimeout: Failed, ByLoss: Lost} {
		for code := -1; code < 256; code++ {
			for _, outage := range []Outage{NoOutage, UsageLimit, ServerError} {
				exit := Exit{Code: code, Stop: stop, Outage: outage, EndsWithOutage: true}
				if got := exit.Outcome(); got != want {
					t.Fatalf("%+v: got %v, want %v", exit, got, want)
				}
			}
		}
	}
}

// Rules: WORK-4.1, WORK-4.2
func TestStreakAfterAnAttempt(t *testing.T) {
	type Streak struct{ Failures, Pauses int }
	for _, tt := range []struct {
		outcome Outcome
		attempt int
		want    Streak
	}{
		{Done, 2, Streak{}},
		{Failed, 1, Streak{Failures: 3}},
		{Failed, 2, Streak{Failures: 2}},
		{Postponed, 1, Streak{Failures: 2, Pauses: 2}},
		{Interrupted, 1, Streak{Failures: 2, Pauses: 1}},
		{Lost, 1, Streak{Failures: 2, Pauses: 1}},
	} {
		run := Run{Failures: 2, Pauses: 1}
		run.Record(Try{Outcome: tt.outcome, Attempt: tt.attempt}, time.Minute)
		if got := (Streak{run.Failures, run.Pauses}); got != tt.want {
			t.Errorf("%+v: got %+v", tt, got)
		}
	}
}

// Rules: WORK-4.2, WORK-8.4
func TestWhichFailuresCountTowardGivingUp(t *testing.T) {
	type facts struct {
		Try
		done int
	}
	row := table.Of(t, facts{Try: Try{Outcome: Failed, Attempt: 1}, done: 1}, func(f facts) int {
		run := Run{Done: f.done}
		run.Record(f.Try, time.Minute)
		return run.Failures
	})
	row("a first attempt", 1, nil)
	row("a later one", 0, func(f *facts) { f.Attempt = 3 })
	row("the last of several in a row", 1, func(f *facts) { f.Attempt, f.IsAfterRetries = 3, true })
	row("no change after a commit", 0, func(f *facts) { f.ChangedNothing = true })
	row("no change before any", 1, func(f *facts) { f.ChangedNothing, f.done = true, 0 })
}

// Rules: WORK-4.2
func TestBrokenProgramHarmsExactlyThreeJobsInAnyOrder(t *testing.T) {
	property := func(picks []uint8) bool {
		var run Run
		attempts := map[uint8]int{}
		for _, pick := range picks {
			job := pick % 5
			attempts[job]++
			if run.Record(Try{Outcome: Failed, Attempt: attempts[job]}, time.Minute); run.GivesUp() {
				return len(attempts) == 3
			}
		}
		return len(attempts) < 3
	}
	if err := quick.Check(property, &quick.Config{Rand: rand.New(rand.NewSource(1))}); err != nil {
		t.Error(err)
	}
}

// Rules: WORK-6.5
func TestShutdownWaitIsShortBesideTheJob(t *testing.T) {
	for ran, want := range map[time.Duration]time.Duration{199 * time.Millisecond: 0, time.Second: 50 * time.Millisecond, time.Hour: time.Second} {
		if got := ShutdownWait(ran); got != want {
			t.Errorf("after %v: got %v, want %v", ran, got, want)
		}
	}
}
