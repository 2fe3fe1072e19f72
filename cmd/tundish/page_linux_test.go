package main_test

import (
	"bufio"
	"os/exec"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/cmd/internal/test/browsertest"
	"github.com/tundish-go/tundish/internal/test/isolated"
	"github.com/tundish-go/tundish/internal/test/short"
)

// background starts a script, which is killed at the end of the test. It returns the script's output.
func (e *evening) background(script string) *bufio.Reader {
	e.Helper()
	cmd := exec.CommandContext(e.Context(), "sh", "-ec", script)
	cmd.Dir, cmd.Env = e.guide.folder, e.guide.env
	output, err := cmd.StdoutPipe()
	if err != nil {
		e.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		e.Fatal(err)
	}
	e.Cleanup(func() { _ = cmd.Wait() })
	return bufio.NewReader(output)
}

// browse starts tundish web, and opens its link in a browser. It also returns the page's address, without a path.
func (e *evening) browse() (tab *browsertest.Tab, origin string) {
	e.Helper()
	link, err := e.background("exec tundish web --as ann --listen 127.0.0.1:0").ReadString('\n')
	if err != nil {
		e.Fatal(err)
	}
	origin, _, _ = strings.Cut(link, "/?")
	tab = browsertest.Open(e.T, strings.TrimSpace(link))
	tab.Visit(origin)
	return tab, origin
}

func (e *evening) awaitOutput(script, want string) {
	e.Helper()
	e.await(script+" prints "+want, func() bool { return strings.Contains(e.run(script), want) })
}

// Rules: WEB-7.4, WEB-11.4, SEE-7.1
func TestKeysActOnTheSelectedPullRequest(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	o := newOffice(t)
	o.guide.env = append(o.guide.env, isolated.PatientHooks)
	cart, login := o.sit("cart", "me/app", "cart"), o.sit("login", "me/app", "login")
	cartJob, loginJob := cart.openPull("Mend the cart"), login.openPull("Mend the login")
	cart.say("Shall I drop the table?")
	login.say("It is done.")
	loginJob.Pass()

	page, _ := o.browse()
	page.See("#open", "Mend the login")
	page.SelectRow("Mend the login")
	cartJob.Pass()
	page.See("#open", "Mend the cart")
	page.Shortcut("d")
	page.SeeNotice("Set aside until it changes")
	page.Until("document.querySelector('#aside ul').textContent.includes('Mend the login') && !document.getElementById('open').innerText.includes('Mend the login')")
	o.wantNone(o.run("tundish status 2>&1"), "gh pr merge login")
	o.wantAll(o.run("tundish status 2>&1"), "gh pr merge cart")

	page.Script("document.getElementById('aside').open = true")
	page.ClickOn("List again")
	page.See("#open", "Mend the login")
	page.SelectRow("Mend the login")
	page.Shortcut("a")
	page.Write("Rebase it first.")
	page.SendField()
	page.SeeNotice("Your message was sent to login.claude.")
	o.wantNone(o.run("tundish list mail:cart.claude 2>&1"), "Rebase")

	cart.leave()
	login.leave()
	o.run("tundish init --remove --yes")
	o.awaitEnd()
}

// recordNotifications lets a page notify as if its window were in the background, and keeps the texts in notes.
const recordNotifications = `window.notes = []; document.hasFocus = () => false
	window.Notification = class {
		static permission = 'granted'
		static requestPermission = async () => 'granted'
		constructor(title, { body }) { notes.push(body) }
	}; 0`

// Rules: SEE-3.6, WEB-5.1, WEB-12.1, WEB-12.2
func TestPageFollowsAHostThroughAPermissionPrompt(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	o := newOffice(t)
	o.guide.env = append(o.guide.env, isolated.PatientHooks)
	cart := o.sit("cart", "me/app", "cart")
	setStatus := func(status string) {
		o.run(cart.inShell(`echo '` + status + `' >"$HOME/.claude/sessions/$CLAUDE_PID.json"`))
	}

	setStatus(`{"status":"busy"}`)
	page, _ := o.browse()
	page.See("#agents .session", "working")
	page.Script(recordNotifications)
	page.ClickOn("Notify me")
	setStatus(`{"status":"waiting","waitingFor":"permission prompt"}`)
	page.See("#open", "cart.claude waits at a dialog (permission prompt)")
	page.Until("document.title.startsWith('(1) ') && notes.join().includes('waits at a dialog')")

	setStatus(`{"status":"busy"}`)
	page.See("#agents .session", "working")
	page.Until("!document.getElementById('open').innerText.includes('dialog')")

	cart.leave()
	o.run("tundish init --remove --yes")
	o.awaitEnd()
}

// Rules: OUT-22.3, WEB-3.14
func TestPageAsksBeforeItResumesRestoredPrompts(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	e := &evening{T: t, guide: newGuide(t, builds[0])}
	e.run(`printf 'format: 1\ndatabase: t.db\n' >c.yml
		tundish outbox accept shop ses deploy; tundish backup saved.db; rm t.db*; tundish restore saved.db`)

	page, origin := e.browse()
	page.Visit(origin + "/outbox")
	page.See("main", "paused, in doubt")
	page.ClickOn("Resume it")
	page.See(":modal", "they may arrive twice")
	page.Press("Escape")

	page.ClickOn("Resume it") // it is still paused
	page.See(":modal", "they may arrive twice")
	page.ClickOn("Resume it")
	page.SeeNotice("shop is not paused any more")
}

// The routes of these receivers differ in what can be done about a send whose outcome is unknown.
const pageRoutes = `
outbox:
  verify_delay: 1s
  verify_backoff: 1s
  max_verify_attempts: 2
  routes:
    - {workspace: checked, deliver: 'exec:sh receive.sh', verify: 'exec:cat verdict'}
    - {workspace: idempotent, deliver: 'exec:sh receive.sh', idempotent: true}
`

// Rules: WEB-3.1, WEB-3.7, WEB-3.10, WEB-3.11, WEB-3.12, WEB-9.5
func TestPageActsOnRealAgentsRunnersAndWorkers(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	for _, store := range []string{"SQLite", "PostgreSQL"} {
		t.Run(store, func(t *testing.T) {
			e := &evening{T: t, guide: newGuide(t, builds[0])}
			database := "t.db"
			if store == "PostgreSQL" {
				e.guide.env = append(e.guide.env, clientEnv(t, pgtest.Start(t, pgtest.Settings{}).Address(""))...)
				database = "postgres:///?schema=page"
			}
			e.run("cat >c.yml <<'EOF'\nformat: 1\ndatabase: '" + database + "'" + pageRoutes + "EOF")
			e.run("tundish send ann Hello --as fixer")

			page, origin := e.browse()
			e.answerOnThePage(page)
			e.declineOnThePage(page)
			e.steerARunner(page, origin)
			e.cancelOnThePage(page, origin)
			e.decideOnPrompts(page, origin)
		})
	}
}

// The server probes once a second, and sends "alive" if nothing has changed. After twenty seconds it sends "changed" in
// any case, so the test counts the probes.
// Rules: WEB-5.1, WEB-5.7
func TestPageNoticesEachChangeOfTheOutboxOnPostgreSQL(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	e := &evening{T: t, guide: newGuide(t, builds[0])}
	e.guide.env = append(e.guide.env, clientEnv(t, pgtest.Start(t, pgtest.Settings{}).Address(""))...)
	e.run(`printf 'format: 1\ndatabase: postgres:///?schema=page\n' >c.yml; tundish send ann Hello --as fixer`)
	page, _ := e.browse()
	page.Script(`window.events = []
		const stream = new EventSource('/events')
		for (const type of ['changed', 'alive']) stream.addEventListener(type, () => events.push(type))`)
	page.Until("events.includes('changed')")

	for _, change := range []string{
		"tundish outbox park idle",
		"tundish outbox unpark idle",
		"tundish outbox accept web ses deploy >id",
		"tundish outbox run --once --deliver exec:false || true",
		`tundish outbox dismiss "$(cat id)"`,
	} {
		page.Until("events.slice(-2).join() === 'alive,alive'")
		page.Script("events.length = 0")
		e.run(change)
		page.Script("window.probesBefore = events.length")
		page.Until("events.includes('changed')")
		if missed := browsertest.Run(page, chromedp.Evaluate[int]("events.indexOf('changed') - probesBefore")); missed > 10 {
			t.Errorf("%d probes have missed the effect of %s", missed, change)
		}
	}
}

func (e *evening) answerOnThePage(page *browsertest.Tab) {
	asker := e.background("exec tundish send ann 'May I merge?' --wait 10m --as fixer")
	page.SelectRow("May I merge?")
	page.Shortcut("a")
	page.Write("After the review.")
	page.SendField()
	if answer, err := asker.ReadString('\n'); answer != "After the review.\n" {
		e.Fatalf("the agent has got %q: %v", answer, err)
	}

	o := office{evening: e}
	o.wantAll(o.onTerminal("tundish show 2"), "May I merge?", "answers mail 2", "After the review.")
}

func (e *evening) declineOnThePage(page *browsertest.Tab) {
	asker := e.background("exec tundish send ann 'May I force-push?' --wait 10m --as fixer")
	page.See("#open", "May I force-push?")
	page.ClickOn("Decline…")
	page.See(":modal", "May I force-push?")
	page.ClickOn("Decline the question")
	if answer, err := asker.ReadString('\n'); !strings.Contains(answer, "This is not an approval") {
		e.Fatalf("the agent has got %q: %v", answer, err)
	}
}

// cancelOnThePage confirms a cancel after a runner has begun the job, and has been stopped.
func (e *evening) cancelOnThePage(page *browsertest.Tab, origin string) {
	e.run("tundish subscribe bills --as worker --queue bills --share one --consume on-ack; tundish publish bills --raw charge")
	page.Visit(origin + "/queue?name=bills")
	page.ClickOn("Cancel")
	page.See(":modal", "will be deleted for good")

	e.run("tundish work bills -- sh -c 'kill -TERM $PPID; exec sleep 3600' || true")
	page.ClickOn("Cancel the job")
	page.See(":modal", "A worker had already begun it")
	page.ClickOn("Cancel the job")
	page.SeeNotice("had already begun in bills")
}

func (e *evening) steerARunner(page *browsertest.Tab, origin string) {
	e.run(`echo '- [ ] Begin' >TODO.md; tundish work todo --file TODO.md -- true
		tundish subscribe todo --as worker --queue todo --share one --consume on-ack --max-attempts 1
		echo '- [ ] Rename "Sum"' >>TODO.md
		! tundish work todo --file TODO.md -- sh -c 'echo it does not compile; exit 1'`)
	page.Visit(origin)
	page.See("#history", `“Rename "Sum"”, became a dead letter`)
	page.ClickOn("1 dead")
	page.See("#items", "it does not compile")
	page.ClickOn("Deliver again")
	page.SeeNotice("the last runner of todo has ended")

	e.background("exec tundish work todo --file TODO.md -- sleep 3600")
	page.ClickOn("All items")
	page.See("#items", "running")
	page.Script("document.querySelector('#items tbody a').click()")
	page.ClickOn("Ack")
	page.See("#question", "is running it now")
	page.ClickOn("Mark it as done")
	page.SeeNotice("is marked as done")
	e.awaitOutput("tundish list todo --json", "marked as done by ann on the web page")
}

func (e *evening) decideOnPrompts(page *browsertest.Tab, origin string) {
	e.run(`echo 'echo "$TUNDISH_WORKSPACE" >>received; test -e works || kill -9 $$' >receive.sh; echo inconclusive >verdict
		tundish outbox accept idempotent ses 'run the tests'`)
	e.background("exec tundish outbox run")
	page.Visit(origin + "/outbox")
	page.See("#error", "may have arrived")
	page.Until("!document.getElementById('error').innerText.includes('Check again')")
	page.ClickOn("Send again")
	page.See("#question", "Its route is idempotent")
	e.run("touch works")
	page.ClickOn("Send it again")
	page.See("main", "Nothing waits to be sent")

	e.run("rm works; tundish outbox accept checked ses deploy")
	page.See("#error", "Check again")
	e.run("touch works")
	page.ClickOn("Send again")
	page.ClickOn("Send it again")
	page.See("main", "Nothing waits to be sent")
	e.awaitOutput("grep -c checked received", "2")

	e.run("rm works; tundish outbox accept checked ses 'deploy again'")
	page.See("#error", "Check again")
	e.run("echo delivered >verdict")
	page.ClickOn("Check again")
	page.See("main", "Nothing waits to be sent")
	e.awaitOutput("grep -c checked received", "3")
}
