package session

import "testing"

// Rules: SEE-7.4
func TestOnlyRebindingForgetsWhichMailWasSearched(t *testing.T) {
	for rebind, want := range map[bool]int64{false: 7, true: 0} {
		s := &Session{Name: "app.claude", Key: "1", SettledThrough: 7, Rebind: rebind}
		set := KnownSessions{Open: []*Session{s}}
		set.Reconcile("ann")
		if s.SettledThrough != want {
			t.Errorf("with Rebind %t, SettledThrough is %d, want %d", rebind, s.SettledThrough, want)
		}
	}
}
