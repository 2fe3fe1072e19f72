//go:build linux

package hosttest_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// firstRepeat is longer than the mail of a failed turn waits before it first comes again.
const firstRepeat = 25 * time.Second

func terminals() []seat { return []seat{claudeTerminal, codexTerminal} }

// expire lets the model refuse the login of all requests, or accept it again.
func (m *model) expire(expired bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.expired = expired
}

// notifying names a notification command, and returns a function that reads what it has got.
func (s *session) notifying() (notified func() string) {
	r := s.run
	log := filepath.Join(r.home, "notified")
	r.write(log, "")
	config := filepath.Join(r.home, ".config/tundish/config.yml")
	r.write(config, r.read(config)+"notify:\n  command: [sh, -c, 'cat >>notified']\n")
	s.prompt("A prompt starts the notifier.")
	rest()
	return func() string { return r.read(log) }
}

const goOnWords = "was in a turn that an error has ended"

// TestAnExpiredLoginKeepsTheMailAndNotifiesOnce lets a wake-up meet an expired login.
// Rules: WAKE-10.3, WAKE-10.4, SEE-3.3
func TestAnExpiredLoginKeepsTheMailAndNotifiesOnce(t *testing.T) {
	inEach(t, terminals(), func(t *testing.T, at seat) {
		r, s := subscriber(t, at)
		notified := s.notifying()
		s.expire(true)
		r.tundish("send", s.name, "MAIL-first")
		r.until("the user is notified", func() bool { return notified() != "" })
		refused := len(s.refused())
		r.tundish("send", s.name, "MAIL-second")
		<-time.After(firstRepeat) // nothing may happen meanwhile
		if more := len(s.refused()) - refused; more != 0 {
			t.Errorf("%d more requests have met the expired login", more)
		}
		r.contains(r.tundish("agents", "--json"), `"unread":1`, `"stopped_by":"login refused"`)

		s.expire(false)
		s.prompt("I have logged in.")
		r.contains(s.last().text(), goOnWords, "MAIL-second")
		r.until("the session is idle", func() bool { return strings.Contains(r.tundish("agents", "--json"), `"state":"idle"`) })
		r.tundish("send", s.name, "MAIL-third")
		s.reads("MAIL-third")
		if want := "tundish: " + s.name + " has stopped, because its login has expired or was refused\n"; notified() != want {
			t.Errorf("the user was notified of\n%swant\n%s", notified(), want)
		}

		log := r.tundish("log", "--since", "1h")
		r.contains(log, "because its login had expired or was refused", "you were notified", "to go on with a message from")
		if strings.Count(log, "was woken by a message from") != 2 || strings.Contains(log, "with a wake-up") {
			t.Errorf("the log should have two wake-ups, on one line each:\n%s", log)
		}
		t.Log(log)
	})
}

// TestAnAgentGoesOnAfterAnAPIError lets one wake-up meet an error that passes.
// Rules: WAKE-10.2
func TestAnAgentGoesOnAfterAnAPIError(t *testing.T) {
	inEach(t, terminals(), func(t *testing.T, at seat) {
		r, s := subscriber(t, at)
		notified := s.notifying()
		s.expect(slices.Repeat([]step{{fails: true}}, 10)...) // Claude Code tries again by itself
		r.tundish("send", s.name, "MAIL-question")
		r.until("the turn has failed", func() bool { return s.shows("the model has had enough") })
		s.expect()
		s.reads(goOnWords)
		r.until("the mail is read", func() bool { return strings.Contains(r.tundish("agents", "--json"), `"name":"`+s.name+`","unread":0`) })
		if rest(); notified() != "" {
			t.Errorf("the user was notified of %s", notified())
		}
	})
}

// TestAPauseHoldsMailUntilItEnds pauses three times: until a prompt, until it is lifted, and to its end.
// Rules: WAKE-11.1, WAKE-11.2, WAKE-11.4
func TestAPauseHoldsMailUntilItEnds(t *testing.T) {
	inEach(t, terminals(), func(t *testing.T, at seat) {
		r, s := subscriber(t, at)
		sleepsThrough := func(mail string) {
			t.Helper()
			r.until("the session is idle", func() bool { return strings.Contains(r.tundish("agents", "--json"), `"state":"idle"`) })
			before := s.last().Agent
			r.tundish("send", s.name, mail)
			<-time.After(6 * time.Second) // a wake-up would have come
			if s.last().Agent != before {
				t.Fatalf("%s has woken the session", mail)
			}
		}
		r.tundish("pause", "1h")
		sleepsThrough("MAIL-prompt")
		s.prompt("Go on.")
		r.contains(s.last().text(), "MAIL-prompt")
		sleepsThrough("MAIL-lifted")
		r.tundish("pause", "--lift")
		s.reads("MAIL-lifted")

		r.tundish("pause", "30s", s.name)
		sleepsThrough("MAIL-ended")
		s.reads("MAIL-ended")

		r.tundish("init", "--wake=false", "--yes")
		sleepsThrough("MAIL-off")
		s.prompt("Go on again.")
		r.contains(s.last().text(), "MAIL-off")
	})
}
