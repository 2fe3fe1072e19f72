package session

import (
	"testing"
	"time"
)

func TestAConversationStaysWithItsProcess(t *testing.T) {
	s := Session{Process: 7}
	for name, c := range map[string]struct {
		origin HookOrigin
		want   Ownership
	}{
		"in a turn":               {HookOrigin{HostPID: 7, HasEvent: true}, Owned},
		"at a prompt":             {HookOrigin{HostPID: 7, HasEvent: true, OnScreen: true}, OwnedIfAliveHere},
		"without an event":        {HookOrigin{HostPID: 7}, OwnedIfAliveHere},
		"in another process":      {HookOrigin{HostPID: 8, HasEvent: true}, NotOwned},
		"in a turn, id unknown":   {HookOrigin{HasEvent: true}, Owned},
		"at a prompt, id unknown": {HookOrigin{HasEvent: true, OnScreen: true}, OwnedIfAlive},
	} {
		if got := s.OwnershipFor(c.origin); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func TestARecordIsFreshUntilItsRoleOrTheMinuteChanges(t *testing.T) {
	worked := time.Unix(1_800_000_000, 0) // a full minute
	named := Session{Name: "app.claude", Role: "claude", WorkedAt: worked.UnixMicro()}
	reviewer := Session{Name: "reviewer", WorkedAt: worked.UnixMicro()}
	script := named
	script.Script = true
	for name, c := range map[string]struct {
		session Session
		role    string
		typed   bool
		after   time.Duration
		want    Freshness
	}{
		"in the same minute":   {session: named, typed: true, after: 59 * time.Second, want: Fresh},
		"in the next minute":   {session: named, after: time.Minute, want: FreshIfRenewed},
		"a role renews none":   {session: reviewer, role: "reviewer", after: time.Hour, want: Fresh},
		"given a role":         {session: named, role: "reviewer", want: Stale},
		"its role has gone":    {session: reviewer, want: Stale},
		"a script in its turn": {session: script, want: Fresh},
		"a script is prompted": {session: script, typed: true, want: Stale},
	} {
		if got := c.session.FreshnessFor(c.role, c.typed, worked.Add(c.after)); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
