//go:build linux

package hosttest_test

import (
	"regexp"
	"slices"
	"testing"
	"time"
)

// limitLasts is long enough for a wake-up that does not wait to be refused.
const limitLasts = 30 * time.Second

// subscriber opens a session. Claude Code knows usage limits only with a subscription.
func subscriber(t *testing.T, at seat) (*run, *session) {
	r := newRun(t, at.host)
	r.withGitHub()
	s := at.open(r, "app", nameOf(at.host), "ANTHROPIC_API_KEY=", "CLAUDE_CODE_OAUTH_TOKEN="+claudeKey)
	r.waits(1)
	rest()
	return r, s
}

// limit lets the model refuse all requests for a time, and returns its end.
func (m *model) limit(lasts time.Duration) time.Time {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.reset = time.Now().Add(lasts).Truncate(time.Second)
	return m.reset
}

// refused are the requests that met a usage limit.
func (m *model) refused() []request {
	return slices.DeleteFunc(m.heard(), func(q request) bool { return !q.Limit })
}

// told returns the end of a limit as far as the host tells it. Codex names only the minute.
func (s *session) told(reset time.Time) time.Time {
	if s.host == (codex{}) {
		return reset.Truncate(time.Minute).Add(time.Minute)
	}
	return reset
}

// asksInLimit sends a question, and checks that it is answered, with one request refused in all.
// The limit is reached either before or by the wake-up.
func (s *session) asksInLimit(reset time.Time) {
	r := s.run
	r.t.Helper()
	reset = s.told(reset)
	answered := s.on("MAIL-question", func(read string) call { return s.host.shell(taught(read, "Yes.")) })
	r.tundish("send", s.name, "MAIL-question")
	r.until("agents shows the limit", func() bool {
		return s.run.limitedUntil().Equal(reset) || time.Now().After(reset)
	})
	if got := r.limitedUntil(); !got.Equal(reset) {
		r.t.Errorf("agents has not shown the limit until %v: %s", reset, r.tundish("agents", "--json"))
	} else {
		r.sit(s.host, "app", process{argv: []string{"tundish", "agents"}}).await("limited until " + reset.Format("15:04"))
	}
	s.unattended(answered)
	r.t.Logf("the answer came %v after the reset", time.Since(reset).Round(time.Second))
	r.stored(s.name, person, "Yes.")
	if n := len(s.refused()); n != 1 {
		r.t.Errorf("%d requests met the limit", n)
	}
	if got := r.limitedUntil(); !got.IsZero() {
		r.t.Errorf("after the reset, agents shows a limit until %v", got)
	}
}

// limitedUntil is what agents says of the only session.
func (r *run) limitedUntil() (reset time.Time) {
	r.t.Helper()
	if found := regexp.MustCompile(`"limited_until":"(.*?)"`).FindStringSubmatch(r.tundish("agents", "--json")); found != nil {
		if err := reset.UnmarshalText([]byte(found[1])); err != nil {
			r.t.Fatal(err)
		}
	}
	return reset
}

func limitSeats() []seat { return []seat{claudeTerminal, editor, codexTerminal, codexApp} }

// TestMailWaitsOutALimit sends mail after a prompt has met a usage limit.
func TestMailWaitsOutALimit(t *testing.T) {
	inEach(t, limitSeats(), func(t *testing.T, at seat) {
		_, s := subscriber(t, at)
		reset := s.limit(limitLasts)
		s.say(s.label+"Go on.", func() bool { return len(s.refused()) > 0 })
		s.asksInLimit(reset)
	})
}

// TestWakeUpThatMetALimitIsRepeated sends mail during a limit that the host does not know yet.
func TestWakeUpThatMetALimitIsRepeated(t *testing.T) {
	inEach(t, limitSeats(), func(t *testing.T, at seat) {
		_, s := subscriber(t, at)
		s.asksInLimit(s.limit(limitLasts))
	})
}

// TestWakeUpWaitsOutASecondLimit lets the repeated wake-up meet another limit. It leaves out
// Claude Code's terminal, which goes on by itself after each limit.
func TestWakeUpWaitsOutASecondLimit(t *testing.T) {
	inEach(t, []seat{editor, codexTerminal, codexApp}, func(t *testing.T, at seat) {
		r, s := subscriber(t, at)
		before, first := s.last().Agent, s.told(s.limit(limitLasts))
		r.tundish("send", s.name, "MAIL-question")
		r.until("the wake-up meets the limit", func() bool { return len(s.refused()) > 0 })
		s.limit(time.Until(first) + limitLasts)
		r.until("the wake-up is repeated", func() bool { return len(s.refused()) > 1 || s.last().Agent > before })
		if late := s.heard()[len(s.heard())-1].at.Sub(first); late < 0 {
			t.Errorf("the wake-up was repeated %v before the reset", -late)
		}
		s.reads("MAIL-question")
		if refused := len(s.refused()); refused != 2 {
			t.Errorf("%d requests met the limits", refused)
		}
	})
}
