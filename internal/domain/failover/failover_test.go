package failover

import (
	"slices"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// Rules: OUT-19.8
func TestOnlyAWorkspaceThatCanBeCheckedIsUnparked(t *testing.T) {
	for name, c := range map[string]struct {
		policy outbox.Policy
		reason string
		age    time.Duration
		want   bool
	}{
		"a verifier":           {outbox.Policy{Verifiable: true}, HoldReason, time.Minute, true},
		"a ledger":             {outbox.Policy{Ledgered: true}, HoldReason, time.Minute, true},
		"idempotent":           {outbox.Policy{Idempotent: true}, HoldReason, time.Minute, true},
		"nothing can check":    {outbox.Policy{}, HoldReason, time.Hour, false},
		"a send may still run": {outbox.Policy{Verifiable: true}, HoldReason, time.Minute - time.Millisecond, false},
		"parked by a person":   {outbox.Policy{Verifiable: true}, "deploy", time.Hour, false},
	} {
		c.policy.Config.LeaseTTL = time.Minute
		hold := outbox.Hold{Reason: c.reason, Since: time.Unix(1000, 0)}
		if got := MayUnpark(c.policy, hold, hold.Since.Add(c.age)); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func parked(workspace, reason string) outbox.Entry {
	return outbox.Entry{
		WorkspaceID: workspace, Status: outbox.StatusParked, ParkedFrom: outbox.StatusVerifying, Reason: reason, NextAttemptAt: time.Unix(1000, 0),
	}
}

// Rules: OUT-19.7
func TestAWorkerDecidesOnceAboutAParkedPrompt(t *testing.T) {
	e, pending := parked("w", HoldReason), parked("w", HoldReason)
	pending.Status = outbox.StatusPending
	if !AwaitsWorker(e) || AwaitsWorker(pending) || AwaitsWorker(parked("w", "deploy")) {
		t.Error("only a prompt that a failover has parked should await a worker")
	}
	for name, c := range map[string]struct {
		verifier bool
		lease    time.Duration
		status   string
		due      time.Time
	}{
		"a verifier": {true, time.Minute, outbox.StatusVerifying, e.NextAttemptAt.Add(time.Minute)},
		"a lease so long that its end would pass for a wrong clock": {true, 2 * time.Hour, outbox.StatusVerifying, e.NextAttemptAt.Add(time.Hour)},
		"nothing can check": {false, time.Minute, outbox.StatusParked, time.Time{}},
	} {
		next := Decide(outbox.Policy{Verifiable: c.verifier, Config: outbox.Config{LeaseTTL: c.lease}}, e)
		if next.Status != c.status || !next.NextAttemptAt.Equal(c.due) || AwaitsWorker(next) {
			t.Errorf("%s: %+v", name, next)
		}
	}
}

// Rules: OUT-19.7
func TestWhatAPersonHasParkedIsNotCountedAsAFailover(t *testing.T) {
	entries := []outbox.Entry{parked("a", HoldReason), parked("a", HoldReason), parked("held", HoldReason), parked("other", "deploy")}
	if got := Workspaces(entries, map[string]string{"held": "deploy", "old": HoldReason}); !slices.Equal(got, []string{"a", "old"}) {
		t.Errorf("got %q", got)
	}
}

// Rules: OUT-19.3
func TestAFailoverOutdatesOnlyVerdicts(t *testing.T) {
	for name, c := range map[string]struct {
		reason string
		event  outbox.Event
		want   bool
	}{
		"a verdict":          {HoldReason, outbox.Verified{}, true},
		"a late success":     {HoldReason, outbox.Settled{Outcome: outbox.Delivered}, false},
		"parked by a person": {"deploy", outbox.Verified{}, false},
	} {
		if got := Outdates(parked("w", c.reason), c.event); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
