package commits

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: WORK-8.2
func TestSubjectIsTheJobsFirstLine(t *testing.T) {
	for text, want := range map[string]string{
		"Add a cart\n  with tests": "Add a cart",
		"\n \n#7  Fix\x00it\r\n":   "#7 Fix it",
		" \n":                      "Do job 3",
		strings.Repeat("é", 500):   strings.Repeat("é", maxSubjectBytes/2),
	} {
		if got := (Job{ID: 3, Text: text}).Subject(); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

// Rules: WORK-8.11
func TestJobKnowsItsCommit(t *testing.T) {
	type facts struct {
		job    Job
		commit Commit
	}
	job := Job{Queue: "night", ID: 1, Text: "Add a cart", CreatedAt: 100, Attempt: 1}

	row := table.Of(t, facts{job, Commit{Message: job.Message(), AuthoredAt: 101}}, func(f facts) bool { return f.job.IsFinishedBy(f.commit) })
	row("its own", true, nil)
	row("with a hook's words", true, func(f *facts) { f.commit.Message += "\nChange-Id: 7" })
	row("another queue's", false, func(f *facts) { f.job.Queue = "day" })
	row("a longer id", false, func(f *facts) { f.commit.Message = "Add\n\nTundish-Job: night 12" })
	row("a subject like the trailer", false, func(f *facts) { f.commit.Message = job.Trailer() })
	row("unfinished work", false, func(f *facts) { f.commit.Message = job.UnfinishedMessage() })
	row("an earlier database's", false, func(f *facts) { f.commit.AuthoredAt, f.job.Attempt = 99, 2 })
	row("the same second, before any try", false, func(f *facts) { f.commit.AuthoredAt = 100 })
	row("the same second, after a kill", true, func(f *facts) { f.commit.AuthoredAt, f.job.Attempt = 100, 2 })
}

// Rules: WORK-8.3, WORK-8.4, WORK-8.6
func TestWhichFaultsGetAnotherAttempt(t *testing.T) {
	type facts struct {
		fault   Fault
		attempt int
	}
	row := table.Of(t, facts{CheckFailed, 2}, func(f facts) bool { return f.fault.IsRetried(f.attempt, 3) })
	row("a failed check", true, nil)
	row("in the last attempt", false, func(f *facts) { f.attempt = 3 })
	row("a crash", true, func(f *facts) { f.fault = ProgramFailed })
	row("a file in doubt", true, func(f *facts) { f.fault = InDoubt })
	row("no change", false, func(f *facts) { f.fault = ChangedNothing })
	row("an interruption", false, func(f *facts) { f.fault = NoFault })
}

// Rules: WORK-8.4, WORK-8.12
func TestFaultsThatEndAJobAtOnce(t *testing.T) {
	for fault, want := range map[Fault]bool{ProgramFailed: false, CheckFailed: false, ChangedNothing: true, MessageRejected: true} {
		if got := fault.IsFinal(); got != want {
			t.Errorf("fault %d: got %t", fault, got)
		}
	}
}

// Rules: WORK-8.3
func TestLinesThatNameFailedTests(t *testing.T) {
	for output, want := range map[string]string{
		"ok cart\n  --- FAIL: TestCoupon\nok till": "--- FAIL: TestCoupon",
		"FAILED test_cart.py::test_coupon":         "FAILED test_cart.py::test_coupon",
		"test coupon ... FAILED":                   "test coupon ... FAILED",
		"not ok 2 - coupon\n ✕ total":              "not ok 2 - coupon|✕ total",
		"FAIL a\nFAIL a\nFAIL b\nFAIL c\nFAIL d":   "FAIL a|FAIL b|FAIL c",
		"0 failed\nXFAIL a\nFAILURES\n2 × 3":       "",
	} {
		if got := strings.Join(FailedTests(strings.Split(output, "\n")), "|"); got != want {
			t.Errorf("%q: got %q", output, got)
		}
	}
}
