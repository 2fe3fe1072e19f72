package session

import (
	"errors"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/table"
)

func TestOnlyAProcessThatCannotServeIsReplaced(t *testing.T) {
	type process struct {
		Health
		hasEnvironment bool
	}
	row := table.Of(t, process{Health{PID: 7}, true}, func(p process) bool { return p.NeedsStart(p.hasEnvironment) })
	row("healthy", false, nil)
	row("ended", true, func(p *process) { p.PID = 0 })
	row("stuck", true, func(p *process) { p.Silence = StuckAfter })
	row("outdated", true, func(p *process) { p.Outdated = true })
	row("retired", true, func(p *process) { p.Retired = true })
	row("retired, without a better environment", false, func(p *process) { p.Retired, p.hasEnvironment = true, false })
	if (Health{Silence: StuckAfter}).IsStuck() {
		t.Error("a process that has ended is stuck")
	}
}

func TestStartsKeepFailingUnlessTheLastOneWorks(t *testing.T) {
	row := table.Of(t, Health{PID: 7, Silence: StuckAfter}, Starts{Count: MaxFailedStarts}.KeepFailing)
	row("stuck", true, nil)
	row("working", false, func(h *Health) { h.Silence = 0 })
	row("of an older program", false, func(h *Health) { h.Outdated = true })
}

func TestTheBackoffOfStartsDoesNotOverflow(t *testing.T) {
	if _, ok := (Starts{IsStarted: true, Count: 100, Since: maxBackoff - 1}).Next(false); ok {
		t.Error("the hundredth start does not wait")
	}
}

func TestALastingErrorStaysWhileTheWorkFails(t *testing.T) {
	var pulse Pulse
	for i := range 3 {
		pulse.NoteResult(time.Unix(1, 0).Add(time.Duration(i)*lastingError), errors.New("the disk is full"))
	}
	if !pulse.IsFailing() {
		t.Error("another error has cleared it")
	}
}

func TestOnlyAHealthyWaiterOfTheSameConversationStays(t *testing.T) {
	row := table.Of(t, ExistingWaiter{Health: Health{PID: 7}, SameConversation: true}, ExistingWaiter.Stays)
	row("healthy", true, nil)
	row("another conversation", false, func(w *ExistingWaiter) { w.SameConversation = false })
	row("outdated", false, func(w *ExistingWaiter) { w.Outdated = true })
	row("retired", false, func(w *ExistingWaiter) { w.Retired = true })
	row("stuck", false, func(w *ExistingWaiter) { w.Silence = StuckAfter })
}

func TestEachFaultOfAWaiterIsWorthALook(t *testing.T) {
	row := table.Of(t, Waiter{Runs: true}, Waiter.MayBeBroken)
	row("it runs", false, nil)
	row("stuck", true, func(w *Waiter) { w.IsStuck = true })
	row("in trouble", true, func(w *Waiter) { w.Trouble = "full" })
	row("ignored", true, func(w *Waiter) { w.Notices.Count = MaxNotices })
	row("none is expected", false, func(w *Waiter) { *w = Waiter{} })
	row("missing", true, func(w *Waiter) { *w = Waiter{IsExpected: true} })
	row("killed", true, func(w *Waiter) { *w = Waiter{Killed: true} })
}

func TestAWaiterBlocksMailOnlyForAsLongAsItsFaultLasts(t *testing.T) {
	now := time.Unix(10_000, 0)
	minuteAgo := now.Add(-time.Minute).UnixMilli()
	route := BranchSubscription{inbox.WatchQueue, onGitHub("fix")}.Stored("1", inbox.Rules{})
	type idle struct {
		Session
		Waiter
	}
	type blocker struct {
		reason Reason
		quiet  bool
	}
	row := table.Of(t, idle{Waiter: Waiter{Runs: true, IsExpected: true, Woken: []int64{minuteAgo}}}, func(i idle) blocker {
		b := WakeBlockerFor(Facts{Session: &i.Session, Sessions: &KnownSessions{}, Now: now, Waiter: i.Waiter}, route)
		return blocker{b.Reason, b.Quiet}
	})
	row("it runs", blocker{}, nil)
	row("missing", blocker{reason: WaiterMissing}, func(i *idle) { i.Runs = false })
	row("missing just after a hook", blocker{reason: NoWaiter}, func(i *idle) { i.Runs, i.WorkedAt = false, now.UnixMicro() })
	row("killed", blocker{reason: WaiterKilled}, func(i *idle) { i.Killed = true })
	row("killed just after a hook", blocker{WaiterKilled, true}, func(i *idle) { i.Killed, i.WorkedAt = true, now.UnixMicro() })
	row("killed, and restarted soon", blocker{WaiterKilled, true}, func(i *idle) { i.Killed, i.Restarts = true, true })
	row("in trouble", blocker{reason: WaiterStuck}, func(i *idle) { i.Trouble = "full" })
	row("a failed notice may be repeated", blocker{}, func(i *idle) { i.Error = "refused" })
	row("a notice is under way", blocker{reason: NoticeSent}, func(i *idle) { i.Notices = Notices{Count: 1, LastAt: now.UnixMilli()} })
	row("it has had its time", blocker{}, func(i *idle) { i.Notices = Notices{Count: 1, LastAt: minuteAgo} })
	row("none counts for this mail", blocker{}, func(i *idle) { i.Notices.LastAt = now.UnixMilli() })
	row("news is batched", blocker{reason: Batched}, func(i *idle) { i.Every = time.Hour })
	row("git fails, but the binding exists", blocker{}, func(i *idle) { i.GitError, i.BranchSubscriptions = "broken", []string{route.Name} })
}

func TestAFailedTurnBlocksMailUntilATurnEndsWell(t *testing.T) {
	failedAt := time.Unix(100, 0)
	type turn struct {
		Session
		TurnMail
	}
	row := table.Of(t, turn{Session{Key: "a"}, TurnMail{Delivered: failedAt, Repeats: MaxRepeats}}, func(c turn) Reason {
		return Facts{Session: &c.Session, Now: failedAt, Failure: Failure{At: failedAt}, TurnMail: c.TurnMail}.failureBlocker().Reason
	})
	row("its last repeat has failed", APIError, nil)
	row("a later turn has ended", "", func(c *turn) { c.WorkedAt = failedAt.UnixMicro() + 1 })
	row("a later turn has only begun", APIError, func(c *turn) { c.WorkedAt, c.Working = failedAt.UnixMicro()+1, true })
	row("the mail came later", "", func(c *turn) { c.Delivered = failedAt.Add(time.Second) })
}

func TestTheLongestPauseOfASessionCounts(t *testing.T) {
	pauses, _ := Pauses{{Until: time.Unix(300, 0)}}.With(Pause{Agent: "a", Until: time.Unix(200, 0)})
	if end := pauses.EndFor(&Session{Name: "a"}, time.Unix(100, 0)); len(pauses) != 2 || end.Unix() != 300 {
		t.Errorf("%v end at %v", pauses, end)
	}
}
