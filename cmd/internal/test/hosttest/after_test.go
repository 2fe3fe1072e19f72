//go:build linux

package hosttest_test

import (
	"regexp"
	"slices"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/host"
)

// TestSessionsAreStillWokenAfterDisruptions has Claude Code and Codex in one folder, and something
// happens to one of them. The next failure on its branch still wakes it, and the two still ask and
// answer.
// Rules: SES-4.2, SES-7.1, SES-15.2
func TestSessionsAreStillWokenAfterDisruptions(t *testing.T) {
	installed(t)
	t.Parallel()
	for name, happen := range map[string]func(*session){
		"clear": cleared, "escape": interrupted, "error": failed, "switch": switched, "kill": killed,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			each(t, markets(), func(t *testing.T, h market) {
				r := newRun(t, claude{}, codex{}).setUp()
				s, other := r.open(claude{}, "app", "app.claude"), r.open(codex{}, "app", "app.codex")
				if h != s.host {
					s, other = other, s
				}
				rest()
				s.prompt("Take over.")
				rest()
				happen(s)
				rest()
				s.fixes("app", r.command(r.env, "git", "branch", "--show-current"), s, other)
				other.consults(s)
				s.consults(other)
			})
		})
	}
}

// TestANoticeThatCrossesClearLeavesTheMailToTheNewConversation has two terminals of Codex in one folder,
// so that either may have been cleared.
// Rules: SES-7.1
func TestANoticeThatCrossesClearLeavesTheMailToTheNewConversation(t *testing.T) {
	installed(t)
	t.Parallel()
	h := codex{}
	r := newRun(t, h).setUp()
	other := r.open(h, "app", "app.codex")
	r.waits(1)
	s := r.open(h, "app", "app.codex-2")
	shown := s.approved(s.order(h.shell("echo thread $CODEX_THREAD_ID")))
	thread := regexp.MustCompile(`thread ([0-9a-f-]{36})`).FindStringSubmatch(shown)
	if thread == nil {
		t.Fatalf("the shell has printed no thread: %s", shown)
	}

	old := s.model
	other.prompt(other.unique())
	s.say("/clear", func() bool { return !s.shows(reply) })
	s.model = r.model
	rest()
	r.tundish("send", s.name, "MAIL-meanwhile")
	r.command(r.env, "codex", "queue", "--thread", thread[1], "--message", host.WakeNotice)
	r.until("the notice has begun a turn", func() bool { return old.has(host.WakeNotice) })
	if old.has("MAIL-meanwhile") {
		t.Fatal("the mail went to the old conversation")
	}
	s.reads("MAIL-meanwhile")
}

// cleared types /clear, and nothing after it. Mail wakes the conversation on the screen.
func cleared(s *session) {
	s.say("/clear", func() bool { return !s.shows("Take over|" + reply) })
	if s.host == (codex{}) { // its key has gone with the first prompt
		s.model = s.run.model
	}
	s.gets("MAIL-meanwhile")
	s.await(reply)
	if s.has("Take over.") {
		s.run.t.Error("the mail went to the old conversation")
	}
}

// woken lets mail begin a turn, which uses up the hook that waits in Claude Code.
func woken(s *session, turn ...step) {
	s.expect(turn...)
	s.run.tundish("send", s.name, "MAIL-before")
	s.reads("MAIL-before")
}

func interrupted(s *session) {
	woken(s, step{after: make(chan struct{})})
	s.await("esc to interrupt")
	s.press("Escape")
	s.run.until("the turn has ended", func() bool { return !s.shows("esc to interrupt") })
}

func failed(s *session) {
	woken(s, slices.Repeat([]step{{fails: true}}, enough)...) // a host may try again
	s.await("the model has had enough")
	s.expect()
}

// switched changes the branch while the session is idle. News of the old one wakes nobody.
func switched(s *session) {
	s.run.git("app", "switch", "-c", "feat/search")
	old := s.run.fail("app", branch)
	s.run.t.Cleanup(func() {
		if s.has(old) {
			s.run.t.Error("the session has read a failure of the branch that it had left")
		}
	})
}

// killed starts the host again after kill -9. The new session has the name and its mail.
func killed(s *session) {
	s.kill()
	s.run.tundish("send", s.name, "MAIL-meanwhile")
	*s = *s.run.open(s.host, "app", s.name)
	s.reads("MAIL-meanwhile")
}
