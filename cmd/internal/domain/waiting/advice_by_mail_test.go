package waiting

import "testing"

func TestAMessageCanGuideOnlyAnAgentThatMailWakes(t *testing.T) {
	for _, c := range []struct {
		session Session
		want    string
	}{{Session{}, "tell it how to go on"}, {Session{CannotWake: true}, ""}, {Session{IsClosed: true}, ""}} {
		advice, _ := Facts{Session: c.session}.stepToAgent()
		if got := (Wait{Advice: advice}).AdviceByMail(); got != c.want {
			t.Errorf("%q becomes %q, want %q", advice, got, c.want)
		}
	}
}
