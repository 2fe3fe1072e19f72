package outbox

import (
	"slices"
	"testing"
	"time"
)

// Rules: OUT-19.8
func TestOnlyAWorkspaceThatCanBeCheckedIsUnparked(t *testing.T) {
	for name, c := range map[string]struct {
		policy Policy
		reason string
		age    time.Duration
		want   bool
	}{
		"a verifier":           {Policy{Verifiable: true}, ReasonFailover, time.Minute, true},
		"a ledger":             {Policy{Ledgered: true}, ReasonFailover, time.Minute, true},
		"idempotent":           {Policy{Idempotent: true}, ReasonFailover, time.Minute, true},
		"nothing can check":    {Policy{}, ReasonFailover, time.Hour, false},
		"a send may still run": {Policy{Verifiable: true}, ReasonFailover, time.Minute - time.Millisecond, false},
		"parked by a person":   {Policy{Verifiable: true}, "deploy", time.Hour, false},
	} {
		c.policy.Config.LeaseTTL = time.Minute
		hold := Hold{Reason: c.reason, Since: time.Unix(1000, 0)}
		if got := MayUnparkAfterFailover(c.policy, hold, hold.Since.Add(c.age)); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func parked(workspace, reason string) Entry {
	return Entry{
		WorkspaceID: workspace, Status: StatusParked, ParkedFrom: StatusVerifying, Reason: reason, NextAttemptAt: time.Unix(1000, 0),
	}
}

// Rules: OUT-19.7
func TestAWorkerDecidesOnceAboutAParkedPrompt(t *testing.T) {
	e, pending := parked("w", ReasonFailover), parked("w", ReasonFailover)
	pending.Status = StatusPending
	if !AwaitsFailoverDecision(e) || AwaitsFailoverDecision(pending) || AwaitsFailoverDecision(parked("w", "deploy")) {
		t.Error("only a prompt that a failover has parked should await a worker")
	}
	for name, c := range map[string]struct {
		verifier bool
		lease    time.Duration
		status   string
		due      time.Time
	}{
		"a verifier": {true, time.Minute, StatusVerifying, e.NextAttemptAt.Add(time.Minute)},
		"a lease so long that its end would pass for a wrong clock": {true, 2 * time.Hour, StatusVerifying, e.NextAttemptAt.Add(time.Hour)},
		"nothing can check": {false, time.Minute, StatusParked, time.Time{}},
	} {
		next := DecideAfterFailover(Policy{Verifiable: c.verifier, Config: Config{LeaseTTL: c.lease}}, e)
		if next.Status != c.status || !next.NextAttemptAt.Equal(c.due) || AwaitsFailoverDecision(next) {
			t.Errorf("%s: %+v", name, next)
		}
	}
}

// Rules: OUT-19.7
func TestWhatAPersonHasParkedIsNotCountedAsAFailover(t *testing.T) {
	entries := []Entry{parked("a", ReasonFailover), parked("a", ReasonFailover), parked("held", ReasonFailover), parked("other", "deploy")}
	if got := FailedOverWorkspaces(entries, map[string]string{"held": "deploy", "old": ReasonFailover}); !slices.Equal(got, []string{"a", "old"}) {
		t.Errorf("got %q", got)
	}
}

// Rules: OUT-19.3
func TestAFailoverOutdatesOnlyVerdicts(t *testing.T) {
	for name, c := range map[string]struct {
		reason string
		event  Event
		want   bool
	}{
		"a verdict":          {ReasonFailover, Verified{}, true},
		"a late success":     {ReasonFailover, Settled{Outcome: Delivered}, false},
		"parked by a person": {"deploy", Verified{}, false},
	} {
		if got := FailoverOutdates(parked("w", c.reason), c.event); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
