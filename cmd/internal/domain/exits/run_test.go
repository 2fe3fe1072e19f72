package exits

import (
	"slices"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/table"
)

func (r *Run) try(job int64, outcome Outcome) Verdict {
	return r.Record(Try{Job: job, Attempt: 1, Outcome: outcome}, time.Minute)
}

// Rules: WORK-4.3
func TestPausesGrowAndServerErrorsUseAttemptsAfterTwelveHours(t *testing.T) {
	var run Run
	var minutes []float64
	var waited time.Duration
	for verdict := run.try(1, Unserved); verdict.Outcome == Postponed && waited < 2*MaxOutage; verdict = run.try(1, Unserved) {
		minutes, waited = append(minutes, verdict.Pause.Minutes()), waited+verdict.Pause
	}
	if !slices.Equal(minutes[:7], []float64{1, 2, 4, 8, 16, 30, 30}) || waited != 12*time.Hour+time.Minute || run.Failures != 1 {
		t.Errorf("%d failures after %v, with the pauses %v", run.Failures, waited, minutes)
	}
	run.try(2, Done)
	if got := run.try(3, Unserved); got != (Verdict{Postponed, time.Minute}) {
		t.Errorf("the next outage begins with %+v", got)
	}
}

// Rules: WORK-4.1
func TestUsageLimitIsWaitedOutForDaysInOrder(t *testing.T) {
	var run Run
	for range 7 * 24 * 60 {
		if got := run.try(1, Postponed); got != (Verdict{Postponed, time.Minute}) || run.Yield(1) != 0 {
			t.Fatalf("got %+v", got)
		}
	}
}

// Rules: WORK-4.4
func TestServerErrorUsesAnAttemptOnlyWhileOtherJobsGetThrough(t *testing.T) {
	var run Run
	for _, step := range []struct {
		name          string
		job           int64
		outcome, want Outcome
	}{
		{"the first server error", 1, Unserved, Postponed},
		{"another job fails", 2, Failed, Failed},
		{"the error after that failure", 1, Unserved, Postponed},
		{"another job succeeds", 3, Done, Done},
		{"the error after that success", 1, Unserved, Failed},
		{"the same job's next error", 1, Unserved, Failed},
		{"another job has the error too", 4, Unserved, Postponed},
		{"the first job's error after that", 1, Unserved, Postponed},
	} {
		if got := run.try(step.job, step.outcome); got.Outcome != step.want {
			t.Errorf("%s: got %+v", step.name, got)
		}
	}
	if run.Failures != 0 {
		t.Errorf("server errors count as %d failures of the program", run.Failures)
	}
}

// Rules: WORK-4.4
func TestJobsWithServerErrorsYieldOnceAndTakeTurns(t *testing.T) {
	var run Run
	run.try(1, Unserved)
	for _, latest := range []int64{2, 1, 2} {
		run.try(latest, Unserved)
		got := []time.Duration{run.Yield(3 - latest), run.Yield(latest), run.Yield(latest), run.Yield(9)}
		if want := []time.Duration{time.Second, 3 * time.Second, 0, 0}; !slices.Equal(got, want) {
			t.Errorf("after job %d: got %v, want %v", latest, got, want)
		}
	}
}

// Rules: WORK-3.5
func TestOutageOfAMessage(t *testing.T) {
	const undecided Outage = "undecided"
	judge := NewJudge()
	row := table.Of(t, Message{Text: "Trouble"}, func(m Message) Outage {
		if outage, isDecisive := judge.OutageOf(m); isDecisive {
			return outage
		}
		return undecided
	})
	row("unknown words", NoOutage, nil)
	row("unknown words of the API", NoOutage, func(m *Message) { m.IsOfAPI = true })
	row("the host would try again", ServerError, func(m *Message) { m.IsRetryable = true })
	row("no connection to the API", ServerError, func(m *Message) { m.Text, m.IsOfAPI = "Connection refused", true })
	row("no connection to something else", NoOutage, func(m *Message) { m.Text = "Connection refused" })
	row("the request is the cause", NoOutage, func(m *Message) { m.Text, m.Status = "Request too large for the model", 429 })
	row("the model has refused", NoOutage, func(m *Message) { m.Text, m.StopReason = "Overloaded", "refusal" })
	row("the model has stopped otherwise", ServerError, func(m *Message) { m.Text, m.StopReason = "Overloaded", "stop_sequence" })
	row("known words", ServerError, func(m *Message) { m.Text = "Overloaded" })
	row("a timeout", ServerError, func(m *Message) { m.Status = 408 })
	row("a rate limit", ServerError, func(m *Message) { m.Status = 429 })
	row("a status in the text", ServerError, func(m *Message) { m.Text = "status 503" })
	row("a client's error", NoOutage, func(m *Message) { m.Text, m.IsOfAPI = "400 Overloaded", true })
	row("another number", NoOutage, func(m *Message) { m.Text = "512 rows" })
	row("a usage limit", UsageLimit, func(m *Message) { m.Text, m.Status = "You've hit your weekly limit", 429 })
	row("a retry", undecided, func(m *Message) { m.Text, m.IsOfAPI = "Reconnecting... waiting for network", true })
	row("an endless retry", Offline, func(m *Message) { m.Text, m.IsLast = "Reconnecting... waiting for network", true })
}
