package main_test

import (
	"html"
	"net/http"
	"net/url"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/internal/test/short"
)

func (o office) wantAll(text string, parts ...string) {
	o.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			o.Errorf("%q is not in:\n%.9000s", part, text)
		}
	}
}

func (o office) wantNone(text string, parts ...string) {
	o.Helper()
	for _, part := range parts {
		if strings.Contains(text, part) {
			o.Errorf("%q is in:\n%.9000s", part, text)
		}
	}
}

// Rules: SEE-6.2, SEE-6.3, SEE-7.1, SEE-7.2, SEE-7.3, SEE-8.6, NOTIFY-4.3, WEB-1.4
func TestOneGlanceShowsFiveAgentsAndKeepsTheirWordsPrivate(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	const markup = "<img src=x>\x1b[2J\n"
	o := newOffice(t)
	finished, stuck, red := o.sit("login", "me/app", "login"), o.sit("cart", "me/app", "cart"), o.sit("feed", "me/blog", "feed")
	asking, parent := o.sit("users", "me/app", "users"), o.sit("theme", "me/blog", "theme")
	finished.openPull("Fix " + markup + strings.Repeat("x", 1<<20)).Pass()
	finished.say("It is done.")
	for _, s := range []seat{stuck, red} {
		job := s.openPull("Mend the " + s.name)
		s.say("I give up on the " + s.name + ".")
		s.leave()
		job.Fail("Run tests", "--- FAIL: TestIt")
	}
	asking.say(strings.Repeat("long ", 20_000) + markup + "Drop legacy_id?")
	o.run(parent.inShell(`echo '{"status":"busy"}' >"$HOME/.claude/sessions/$CLAUDE_PID.json"`))
	parent.fire("Stop", `"background_tasks":[{"type":"subagent"}]`)
	o.await("the three pull requests need the user", func() bool {
		return strings.Count(o.notified(), "Mend the") == 2 && strings.Contains(o.run("tundish status 2>&1"), "gh pr merge login")
	})
	o.wantAll(o.notified(), "\nhttps://github.com/me/blog/pull/1\n")

	o.wantAll(o.run(asking.inShell("! tundish ack --branch feed 2>&1")), "only the user decides")
	o.wantAll(o.onTerminal("! tundish ack 1 --as ann 2>&1"), "ack --branch BRANCH")
	o.run("tundish ack --branch feed; tundish ack --branch cart; tundish ack --branch cart --undo")
	status := o.onTerminal("tundish status")
	o.wantAll(status, "> It is done.", "Mend the cart", "> I give up on the cart.", "Drop legacy_id?", "working", "failed (set aside)")
	o.wantNone(status, "Mend the feed", "\x1b", strings.Repeat("x", 80), "with --all")

	web := exec.CommandContext(t.Context(), "sh", "-c", "exec tundish web --as ann --listen 127.0.0.1:0")
	web.Dir, web.Env = o.guide.folder, o.guide.env
	browser, page := visitCommand(t, web), ""
	o.await("the page has the agents", func() bool { page = browser.text("GET /"); return strings.Contains(page, "legacy_id") })
	o.wantAll(page, "<title>(3) ", "users.claude in me/app has waited for you", "#1 Fix &lt;img", `/pull/1" target="_blank" rel="noreferrer">merge it`, "Write to users.claude", "1 set aside until it changes")
	o.wantNone(page, "<img", "\x1b", strings.Repeat("x", 200), strings.Repeat("long ", 60), "gh pr merge")
	press := func(action, id string, want int) {
		response, err := browser.client.PostForm(browser.origin+"/do/"+action, url.Values{"entry": {html.UnescapeString(id)}})
		if err != nil || response.Body.Close() != nil || response.StatusCode != want {
			t.Fatalf("%s %q: %v, %v", action, id, response, err)
		}
	}
	for _, entry := range regexp.MustCompile(`name="entry" value="(.*?)"`).FindAllStringSubmatch(page, -1) {
		press("aside", entry[1], http.StatusOK)
	}
	press("aside", "outdated", http.StatusConflict)
	o.wantNone(o.onTerminal("tundish status"), "NEEDS YOU")
	press("relist", regexp.MustCompile(`name="entry" value="(stop .*?)"`).FindStringSubmatch(page)[1], http.StatusOK)
	status = o.onTerminal("tundish status")
	o.wantAll(status, "NEEDS YOU\n  users.claude in me/app has waited for you")
	if strings.Count(status, "has waited") != 1 {
		t.Errorf("what was set aside has come back as a plain stop:\n%s", status)
	}
	o.run(`echo '{format: 1, notify: {plain_stops: false}}' >"$HOME/.config/tundish/config.yml"`)
	o.wantNone(o.onTerminal("tundish status"), "NEEDS YOU")

	forPrograms := o.run("tundish status --all --json 2>&1; tundish agents 2>&1; tundish log; cat t.db t.db-wal")
	o.wantNone(forPrograms+o.notified()+o.onTerminal(parent.inShell("tundish status")), "legacy_id", "I give up")
	o.run("echo 'last_words: false' >>c.yml")
	o.wantNone(o.onTerminal("tundish status"), "legacy_id")
	asking.say("I kept legacy_id.")
	o.run(`! grep -rqs legacy_id "$HOME/.local"`)

	for _, s := range []seat{finished, asking, parent} {
		s.leave()
	}
	o.run("tundish init --remove --yes")
	o.awaitEnd()
}

// Rules: LOG-1.5, SEE-8.2
func TestLogLeavesOutAStopForWhichAMessageStands(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	o := newOffice(t)
	s := o.sit("users", "me/app", "users")
	time.Sleep(2 * time.Second) // a message has whole seconds, and counts only from one second after the prompt
	o.run(`tundish send "$(id -un)" 'Drop legacy_id?' --as users.claude`)
	s.say("I have asked you.")

	for _, command := range []string{"tundish status", "tundish log 2>&1"} {
		screen := strings.Join(strings.Fields(o.onTerminal(command)), " ") // the user's name decides where lines break
		o.wantAll(screen, "Drop legacy_id?")
		o.wantNone(screen, "has waited for you")
	}
	o.wantAll(o.run("tundish log 2>&1"), "has waited for you")

	s.leave()
	o.run("tundish init --remove --yes")
	o.awaitEnd()
}

// Rules: SEE-8.1, SEE-8.7, SEE-8.13
func TestMailFromATerminalGivesWorkButThatOfAScriptDoesNot(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	const stop = "users.claude in me/app has waited for you"
	o := newOffice(t)
	s := o.sit("users", "me/app", "users")
	wakeAndStop := func() {
		s.fire("UserPromptSubmit", `"prompt":"<task-notification>"`)
		s.say("It is done.")
	}
	s.say("Drop legacy_id?")
	o.wantAll(o.onTerminal("tundish status"), stop, " send users.claude '…'\n")
	o.wantAll(o.onTerminal("tundish log 2>&1"), "still needs you: "+stop, " send users.claude '…'")

	o.onTerminal("tundish send users.claude 'Keep it.'")
	o.wantNone(o.onTerminal("tundish status"), stop)
	wakeAndStop()
	o.wantAll(o.onTerminal("tundish status"), stop)

	s.leave()
	o.wantNone(o.onTerminal("tundish status"), stop)
	s = o.sit("cart", "me/app", "cart")
	s.say("Hello.")
	o.run("tundish send cart.claude 'The nightly report is due.'")
	o.wantAll(o.onTerminal("tundish status"), "cart.claude in me/app has waited for you") // that was no answer

	s.leave()
	o.run("tundish init --remove --yes")
	o.awaitEnd()
}
