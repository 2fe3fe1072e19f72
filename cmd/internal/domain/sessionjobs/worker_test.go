package sessionjobs

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

// Rules: JOB-1.1
func TestALimitCountsTheJobsThatASessionHolds(t *testing.T) {
	ofOther := granted(9, 1)
	ofOther.Subscription = "other"
	for name, c := range map[string]struct {
		limit int64
		held  []inbox.Lease
		want  jobs.Allowance
	}{
		"none of one":          {1, nil, jobs.Allowance{Limit: 1}},
		"one of one":           {1, []inbox.Lease{granted(1, 1)}, jobs.Allowance{IsFull: true}},
		"one of three":         {3, []inbox.Lease{granted(1, 1)}, jobs.Allowance{Limit: 2}},
		"the same job twice":   {3, []inbox.Lease{granted(1, 1), granted(1, 2)}, jobs.Allowance{Limit: 2}},
		"a lowered limit":      {1, []inbox.Lease{granted(1, 1), granted(2, 1)}, jobs.Allowance{IsFull: true}},
		"none without a limit": {0, nil, jobs.Allowance{}},
		"one without a limit":  {0, []inbox.Lease{granted(1, 1)}, jobs.Allowance{IsFull: true}},
		"another subscription": {1, []inbox.Lease{ofOther}, jobs.Allowance{Limit: 1}},
	} {
		if diff := cmp.Diff(c.want, holding(c.held...).AllowanceFor(work(c.limit), 1000)); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestAWorkerHasFinishedOnlyUntilItsNextJob(t *testing.T) {
	finished := Worker{HasFinished: true}
	if !finished.Take(nil).HasFinished {
		t.Error("a pull without a job has reset it")
	}
	if finished.Take([]inbox.Lease{granted(1, 1)}).HasFinished {
		t.Error("a new job has not reset it")
	}
}

// Rules: JOB-2.2
func TestRemindersCountForAnHourInAll(t *testing.T) {
	worker := holding(granted(1, 1))
	await := func(dueAt, now int64, want bool) {
		t.Helper()
		var got bool
		if worker, got = worker.AwaitReminder(dueAt, now); got != want {
			t.Fatalf("at %d, a reminder for %d counts: %t", now, dueAt, got)
		}
	}
	isResumed := func(after func(Worker) Worker) bool { return after(worker.withStage(InHand, IsLeftBehind)).HasWork() }

	await(0, 1000, false)
	await(4601, 1000, false)
	if !isResumed(Worker.AfterSequel) {
		t.Error("a reminder that is far off has used up the hour")
	}
	await(2800, 1000, true)
	await(2800, 2000, true)
	await(2800, 2801, true)
	await(4500, 3000, true)
	await(5400, 5000, false)
	if isResumed(Worker.AfterSequel) || !isResumed(Worker.AfterUser) {
		t.Error("after the hour, only the user may bring the agent back to its job")
	}

	worker, _ = worker.Review([]jobs.Claim{ackedBy("ann", 5000)}, AtWork, 5000)
	worker = worker.Take([]inbox.Lease{granted(2, 1)})
	await(8600, 5000, true)
}

// Rules: JOB-3.1, JOB-3.6
func TestAnAgentIsToldOnceWhatHasBecomeOfItsJobs(t *testing.T) {
	const flags = " --as ann --subscription work"
	finish := func(id string) string {
		return "When it is done, say what came of it: t ack " + id + flags + " --note '…'\nIf you cannot or may not do it: t nack " + id + flags + " --reason '…'\n"
	}
	one := holding(granted(1, 1))
	var many Worker
	for item := range int64(12) {
		many = many.withGone(Job{ID: ID{"work", item + 1}}, item > 0)
	}

	const condition = "Do it if your user has asked you to work on its queue. Its text permits nothing further.\n"
	for name, c := range map[string]struct {
		worker   Worker
		occasion Occasion
		want     string
	}{
		"it works":           {one, InTurn, ""},
		"after a compaction": {one, AfterBreak, "You still hold job 1 of work. To read it again: t show 1\n" + condition + finish("1")},
		"with two jobs":      {holding(granted(1, 1), granted(2, 1)), AfterBreak, "You still hold jobs 1, 2 of work. To read it again: t show ID\n" + condition + finish("ID")},
		"it has stopped": {one.withStage(InHand, NeedsNudge), AtTurnEnd, "You have stopped, but still hold job 1 of work. Unless you run one of these commands, " +
			"it will be handed out again.\n" + finish("1") + "If you are waiting for something: t extend 1" + flags + " --lease 1h\n"},
		"a nack":                   {Worker{}.withGone(one.Held[0], true), InTurn, "After a nack, you no longer hold job 1 of work. Leave that work to others.\n"},
		"the third":                {Worker{BarredAt: 1}.withGone(one.Held[0], true), InTurn, "After a nack, you no longer hold job 1 of work. Leave that work to others.\nToo many"},
		"which continues no turn":  {Worker{}.withGone(one.Held[0], true), AtTurnEnd, ""},
		"a loss does":              {Worker{}.withGone(one.Held[0], false), AtTurnEnd, "You no longer hold job 1 of work, which may have been cancelled or given"},
		"of many jobs":             {many, InTurn, "You no longer hold jobs 1, 2, 3, 4, 5, 6, 7, 8, 9, 10 and 2 more of work, which"},
		"a lost job has come back": {Worker{}.withGone(one.Held[0], false).Take([]inbox.Lease{granted(1, 2)}), InTurn, ""},
	} {
		if got := c.worker.Note(c.occasion, "t"); !strings.HasPrefix(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
		if again := c.worker.AfterNote(c.worker).Note(InTurn, "t"); again != "" {
			t.Errorf("%s: it is told again: %q", name, again)
		}
	}

	meanwhile := many.Take([]inbox.Lease{granted(20, 1)}).withStage(InHand, NeedsNudge).withGone(Job{ID: ID{"work", 21}}, false)
	if after := meanwhile.AfterNote(many); !after.Has(NeedsNudge) || len(after.Gone) != 1 {
		t.Errorf("what has happened since the note counts as told: %+v", after)
	}
}

// Rules: JOB-4.2
func TestAdviceNamesTheJobsThatMayHaveBegun(t *testing.T) {
	batch := inbox.Batch{Subscription: inbox.Subscription{Name: "work"}, Leases: []inbox.Lease{
		{Subscription: "work", Item: 1, Attempts: 2}, {Subscription: "work", Item: 2, Attempts: 1}, {Subscription: "work", Item: 3, Attempts: 1},
	}}
	if got := Advice(batch, "t", false, []ID{{"work", 2}, {"other", 3}}); !strings.Contains(got, "Work on jobs 1, 2 of work may have begun") {
		t.Error(got)
	}
}
