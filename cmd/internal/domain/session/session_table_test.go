package session

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/table"
)

// polledSession returns an open session with an automatic name, which gets the poller's news of its branch.
func polledSession(name string, checkedOut Upstream) Session {
	return Session{
		Name: name, Key: name, Role: "claude", Host: "claude-code", Conversation: "of " + name,
		Recipes: []string{inbox.WatchQueue}, Checkout: Checkout{Upstream: checkedOut},
	}
}

func onGitHub(name string) Upstream {
	return Upstream{Server: PublicGitHub, Repo: "me/app", Branch: name}
}
func onMirror(name string) Upstream {
	return Upstream{Server: "mirror", RealServer: "git.example", Repo: "me/app", Branch: name}
}

func TestATurnHasEndedByAHookOnlyInTheCurrentConversation(t *testing.T) {
	row := table.Of(t, Session{Key: "a", WorkedAt: 5, ShownAt: 5}, func(s Session) bool { return s.EndedByHook() })
	row("idle", true, nil)
	row("working", false, func(s *Session) { s.Working = true })
	row("not recorded", false, func(s *Session) { s.Key = "" })
	row("a new conversation", false, func(s *Session) { s.ShownAt++ })
}

// Rules: WATCH-18.4
func TestAnUnwatchedServerIsMentionedOnceToAnAttendedSession(t *testing.T) {
	type hook struct {
		Session
		HookEvent
	}
	row := table.Of(t, hook{Session: polledSession("a", onMirror("fix"))}, func(h hook) string { return h.ServerToMention(h.HookEvent, nil) })
	row("a prompt", "git.example", nil)
	row("the end of a turn", "", func(h *hook) { h.TurnEnd = true })
	row("told before", "", func(h *hook) { h.ToldUnwatched = "git.example" })
	row("headless", "", func(h *hook) { h.Headless = true })
	row("not recorded", "", func(h *hook) { h.Key = "" })
	row("without the poller", "", func(h *hook) { h.Recipes = nil })
	row("without a branch", "", func(h *hook) { h.Upstream.Repo = "" })
	row("a watched server", "", func(h *hook) { h.Upstream = onGitHub("fix") })
}

func TestASessionStaysGreeted(t *testing.T) {
	s := Session{Greeted: true}
	if s.RecordHook(time.Unix(1, 0), HookEvent{}, HookResult{}); !s.Greeted {
		t.Error("it would be greeted again")
	}
}

func TestAnAttendedRoleGetsOnlyThePollersRecipe(t *testing.T) {
	role := Session{Key: "a", Recipes: []string{"github-ci", inbox.WatchQueue}}
	row := table.Of(t, role, func(s Session) string { return strings.Join(s.BranchRecipes(s.Recipes), " ") })
	row("a role", inbox.WatchQueue, nil)
	row("headless", "", func(s *Session) { s.Headless = true })
	row("not recorded", "", func(s *Session) { s.Key = "" })
	row("only webhooks", "", func(s *Session) { s.Recipes = s.Recipes[:1] })
}

func TestAMessageIsInheritedIfItIsOlderThanItsSession(t *testing.T) {
	mailbox, _ := inbox.Mailbox("a")
	message := inbox.Item{Queue: mailbox, CreatedAt: 99}
	row := table.Of(t, Session{Name: "a", Role: "claude", Began: 100}, func(s Session) bool { return s.Inherits(message) })
	row("older", true, nil)
	row("as old", false, func(s *Session) { s.Began-- })
	row("to a role", false, func(s *Session) { s.Role = "" })
	row("to another name", false, func(s *Session) { s.Name = "b" })
}

// Rules: SES-12.5
func TestAScheduledMessageIsInheritedIfItWasSentBeforeItsSession(t *testing.T) {
	type facts struct {
		Session
		inbox.Message
	}
	reminder := facts{Session{Name: "a", Role: "claude", Began: 100, ConversationBegan: 100}, inbox.Message{From: "a", Text: "go", SentAt: 99, DueAt: 200}}
	row := table.Of(t, reminder, func(f facts) bool {
		return f.Inherits(inbox.Item{Queue: "mail:a", Payload: f.Message.JSON(), CreatedAt: 200})
	})
	row("sent before", true, nil)
	row("sent since", false, func(f *facts) { f.SentAt++ })
	row("not scheduled", false, func(f *facts) { f.SentAt, f.DueAt = 0, 0 })
	row("from another agent", true, func(f *facts) { f.From = "b" })
	row("a role's own", true, func(f *facts) { f.Role, f.Began = "", 0 })
	row("its own from before /clear", true, func(f *facts) { f.Began = 50 })
	row("from another agent before /clear", false, func(f *facts) { f.Began, f.From = 50, "b" })
	row("to a role from another agent", false, func(f *facts) { f.Role, f.From = "", "b" })
}

func TestAClosedRecordReplacesAnOlderOneOrThatOfAnotherFolder(t *testing.T) {
	earlier := Session{Folder: "app", WorkedAt: 5}
	row := table.Of(t, earlier, func(s Session) bool { return s.Supersedes(&earlier) })
	row("as old", false, nil)
	row("newer", true, func(s *Session) { s.WorkedAt++ })
	row("another folder", true, func(s *Session) { s.Folder = "web" })
}

func TestOnlyANamesakeMakesABranchNameItsServer(t *testing.T) {
	for other, want := range map[Upstream]string{onMirror("fix"): " on github.com", onMirror("main"): "", onGitHub("fix"): ""} {
		if got := onGitHub("fix").OnServer([]Upstream{other}); got != want {
			t.Errorf("beside %v: got %q", other, got)
		}
	}
}

func TestOnlyAnAutomaticNameHasAStem(t *testing.T) {
	for name, want := range map[string]string{"app.claude-2": "app", "claude": "", "app.tests": ""} {
		if got := StemOf(name, []string{"claude"}); got != want {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

func TestEachWordOfACommandIsListedOnce(t *testing.T) {
	if words := Words(`git add "" && git push`); !slices.Equal(words, []string{"git", "add", "push"}) {
		t.Errorf("got %q", words)
	}
}
