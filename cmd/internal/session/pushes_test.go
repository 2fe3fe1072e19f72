package session

import (
	"cmp"
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/recipes"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
)

// lastYear makes the commands after it write an old time into git's logs.
const lastYear = "export GIT_COMMITTER_DATE='1700000000 +0000'; "

// served makes a clone of me/app whose pushes go to a folder.
func (d desk) served(name string) string {
	d.Helper()
	d.git(d.Home, "init --bare -b main server/me/app.git")
	folder := d.clone(name, "me/app", "main")
	d.sh(folder, lastYear+"git commit -q --amend --allow-empty --no-edit && git push -u origin main")
	return folder
}

// listening begins a session in a folder that gets the news of tundish watch.
func (d desk) listening(folder string) *window {
	w := d.start("claude-code", folder)
	w.hook.Recipes, w.env["CLAUDE_PROJECT_DIR"] = []string{recipes.Watch}, folder
	w.fire("SessionStart")
	return w
}

// run has a turn in which the agent, or its subagent, runs a command. A round of the poller follows.
func (w *window) run(line string) {
	w.Helper()
	w.begin()
	w.call(line)
	w.hook.Input.Subagent = false
	w.fire("Stop")
	w.round()
}

// begin begins a turn.
func (w *window) begin() {
	w.Helper()
	input := w.hook.Input
	w.hook.Input.Subagent = false
	if input.Subagent {
		w.hook.Input.Folder = w.env["CLAUDE_PROJECT_DIR"]
	}
	tick()
	w.fire("UserPromptSubmit")
	w.hook.Input = input
	tick()
}

// call runs a command and the hook after it.
func (w *window) call(line string) {
	w.Helper()
	w.sh(w.hook.Input.Folder, line)
	w.report(line)
}

// report runs the hook after a command.
func (w *window) report(line string) {
	w.Helper()
	w.hook.Input.GitCommands = []string{line}
	if w.hook.Input.Subagent {
		w.must(w.RecordSubagentWork(w.Context(), &w.hook))
	} else {
		w.fire("PostToolBatch")
	}
	w.hook.Input.GitCommands = nil
}

// tick lets the clock of the file system advance. Real turns are seconds apart.
func tick() { time.Sleep(25 * time.Millisecond) }

// round does what the poller does before it polls. The server is a folder.
func (d desk) round() {
	d.PushFinder(d.inbox)(d.Context(), func(ctx context.Context, branch Upstream) rules.Confirmation {
		head, _ := exec.CommandContext(ctx, "git", "-C", filepath.Join(d.Home, "server", branch.Repo+".git"), "rev-parse", "-q", "--verify", "refs/heads/"+branch.Branch).Output()
		return rules.Confirmation{Answered: true, Head: strings.TrimSpace(string(head))}
	})
}

// pushed lists the branches that the session has pushed, as agents does.
func (w *window) pushed() string {
	w.Helper()
	a, err := w.Agent(w.Records.ByConversation("claude-code", w.hook.Input.Conversation).Name, time.Now())
	w.must(err)
	var names []string
	for _, branch := range a.Sessions[0].Pushed {
		names = append(names, branch.Branch)
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

func (d desk) is(got, want string) {
	d.Helper()
	if got != want {
		d.Fatalf("got %q, want %q", got, want)
	}
}

const commit = "git commit -q --allow-empty -m $$$(date +%s)$(git rev-parse HEAD)"

func pushing(branch string) string {
	return "git switch -qC " + branch + " && " + commit + " && git push -qf origin " + branch
}

// Rules: SES-9.8, SES-8.10
func TestEachWayOfPushingWakesTheSessionThatPushedAndNoOther(t *testing.T) {
	short.Skip(t)
	for name, c := range map[string]struct {
		before, in, line, want string
		subagent               bool
	}{
		"back to main":           {line: "git switch -c pay && " + commit + " && git push -u origin HEAD && git switch main"},
		"a stack":                {line: "git switch -c base && " + commit + " && git push origin HEAD && " + pushing("pay"), want: "base pay"},
		"another name":           {line: commit + " && git push origin HEAD:pay"},
		"a detached HEAD":        {line: "git switch --detach && " + commit + " && git push origin HEAD:refs/heads/pay"},
		"in a worktree":          {before: "git worktree add -b pay ../tree", in: "tree", line: commit + " && git push -q origin HEAD"},
		"a subagent":             {before: "git worktree add -b pay ../tree", in: "tree", line: commit + " && git push origin pay", subagent: true},
		"git -C":                 {before: "git worktree add -b pay ../tree", line: "git -C ../tree push origin HEAD"},
		"from its parent":        {before: "git worktree add -b pay ../tree", in: ".", line: "cd ~/tree && git push origin HEAD | tail -1"},
		"all branches":           {before: "git branch pay && git branch old", line: "git push --all", want: "old pay"},
		"without a log":          {before: "git config remote.origin.fetch +refs/heads/main:refs/remotes/origin/main", line: pushing("pay")},
		"to an address":          {line: "git switch -c pay && git push git@example.com:me/app.git HEAD"},
		"a removed worktree":     {line: "git worktree add -b pay ../tree && cd ../tree && " + commit + " && git push origin HEAD && cd ../app && git worktree remove ../tree"},
		"a variable":             {line: "git switch -c pay && " + commit + ` && git push origin "$(git branch --show-current)"`},
		"beside a tag":           {line: "git tag v1 && git push origin v1 && " + pushing("pay")},
		"a script":               {before: "echo 'git push origin HEAD:pay' >../ship", line: commit + " && sh ../ship"},
		"a script in a worktree": {before: "git worktree add -b pay ../tree && echo 'git push origin HEAD' >../ship", in: "tree", line: commit + " && sh ../ship"},
		"a subagent's script":    {before: "git worktree add -b pay ../tree && echo 'git push origin HEAD' >../ship", in: "tree", line: commit + " && sh ../ship", subagent: true},
		"the user's commit":      {before: "git worktree add -b pay ../tree && cd ../tree && " + commit + " && echo 'git push origin HEAD' >../ship", in: "tree", line: "sh ../ship"},
		"an alias":               {before: "git config alias.up 'push origin HEAD:pay'", line: commit + " && git up"},
		"a wrapper":              {line: commit + ` && out="$(env -u TOKEN nice git push origin HEAD:pay 2>&1)"`},
		"a path with a space":    {before: "git clone -q -b main git@example.com:me/app.git '../my clone'", line: `sh -c 'cd "../my clone" && git push origin HEAD:pay'`},
		"packed at once":         {before: "echo 'git push origin HEAD:pay' >../ship", line: commit + " && sh ../ship && git pack-refs --all"},
		"beside a refusal":       {line: "git push origin main; git push origin nothing; " + pushing("pay")},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			folder := d.served("app")
			d.sh(folder, lastYear+c.before)
			w, other := d.listening(folder), d.listening(folder)
			w.hook.Input.Folder, w.hook.Input.Subagent = filepath.Join(d.Home, cmp.Or(c.in, "app")), c.subagent
			w.run(c.line)
			d.is(w.pushed(), cmp.Or(c.want, "pay"))
			other.run("git status # no push")
			d.news("pay", "RED", true)
			d.isEmpty(other.woken() + other.fire("Stop"))
			d.has(w.woken(), "RED")
			d.isEmpty(w.woken() + w.fire("Stop"))
			if !slices.Contains(d.BranchesToPoll(), Upstream{Server: "example.com", Repo: "me/app", Branch: "pay"}) {
				t.Errorf("the poller watches %v", d.BranchesToPoll())
			}
		})
	}
}

// Rules: SES-9.1, SES-9.9
func TestABranchPassesOnWithAPushAndWhenItsSessionCloses(t *testing.T) {
	d := newDesk(t)
	folder := d.served("app")
	d.git(folder, "worktree add -b tree ../tree")
	first, second := d.listening(folder), d.listening(filepath.Join(d.Home, "tree"))
	first.run(pushing("pay"))
	d.news("pay", "FIRST", true)
	second.run(commit + " && git push -f origin HEAD:pay")
	d.is(first.pushed(), "")
	d.news("pay", "SECOND", true)
	d.isEmpty(first.woken() + first.fire("Stop"))
	d.has(second.woken(), "SECOND")

	d.news("pay", "THIRD", true)
	second.kill()
	d.Sweep(t.Context(), d.inbox)
	mail := first.woken()
	d.has(mail, "THIRD")
	d.has(mail, "[github-watch#")

	resumed := d.start("claude-code", second.hook.Input.Folder)
	resumed.hook.Recipes = second.hook.Recipes
	resumed.show(second.hook.Input.Conversation)
	resumed.fire("SessionStart")
	d.news("pay", "FOURTH", true)
	d.isEmpty(first.woken())
	d.has(resumed.woken(), "FOURTH")
}

// Rules: SES-9.8
func TestAPushTakesNoBranchThatAnotherSessionHasJustPushed(t *testing.T) {
	d := newDesk(t)
	folder := d.served("app")
	first, second := d.listening(folder), d.listening(folder)
	first.run(commit + " && git push && " + pushing("pay"))
	second.run("git switch -c docs && " + commit + " && git push origin HEAD")
	d.is(first.pushed()+", "+second.pushed(), "main pay, docs")
}

// Rules: SES-9.8
func TestARejectedPushTakesNoBranch(t *testing.T) {
	d := newDesk(t)
	folder := d.served("app")
	d.git(folder, "worktree add -b tree ../tree")
	first := d.listening(folder)
	first.run(pushing("pay"))
	for _, folder := range []string{filepath.Join(d.Home, "tree"), d.clone("clone", "me/app", "other")} {
		d.listening(folder).run(commit + " -m other && ! git push origin HEAD:pay")
		d.is(first.pushed(), "pay")
	}
}

// Rules: SES-9.8
func TestAPushWhoseHookIsLateGetsItsBranchBack(t *testing.T) {
	d := newDesk(t)
	folder := d.served("app")
	d.git(folder, "worktree add -b pay ../tree")
	slow, quick := d.listening(filepath.Join(d.Home, "tree")), d.listening(folder)
	slow.begin()
	quick.begin()
	d.sh(slow.hook.Input.Folder, commit+" && git push origin HEAD")
	quick.call("git push --all")
	slow.report("git push origin HEAD")
	d.is(slow.pushed(), "pay")
}

// Rules: SES-9.8
func TestALoopTakesNoBranchThatTheUserHasPushedBefore(t *testing.T) {
	d := newDesk(t)
	folder := d.served("app")
	w := d.listening(folder)
	d.sh(folder, fmt.Sprintf("GIT_COMMITTER_DATE='%d +0000' git push origin main:by-hand && rm .git/logs/refs/remotes/origin/main", time.Now().Unix()-30))
	w.prompt()
	w.run("for b in one two; do git push origin main:$b; done")
	d.is(w.pushed(), "one two")
}

// Rules: SES-9.8
func TestAPushInTheBackgroundCountsOnceItIsLogged(t *testing.T) {
	d := newDesk(t)
	folder := d.served("app")
	w, line := d.listening(folder), commit+" && git push origin HEAD:pay"
	w.begin()
	w.report(line)
	w.fire("Stop")
	d.is(w.pushed(), "")
	d.sh(folder, line)
	w.begin()
	d.is(w.pushed(), "pay")
}

// Rules: SES-9.1
func TestAPushLeavesOthersTheRecipesThatItsSessionLacks(t *testing.T) {
	d := newDesk(t)
	folder := d.served("app")
	webhooks := d.claude(folder, "app.claude ")
	d.listening(folder).run(commit + " && git push")
	d.fail("main")
	d.has(webhooks.woken(), "failed on main")
}

// Rules: SES-9.9
func TestABranchIsDroppedAfterItsMergeWasReadOrAfterAMonth(t *testing.T) {
	d := newDesk(t)
	w := d.listening(d.served("app"))
	w.run(pushing("pay") + " && " + pushing("old") + " && git switch main")
	_, err := d.inbox.Publish(t.Context(), app.Message{
		Queue: inbox.WatchQueue, Payload: []byte(`{"kind":"closed","repo":"Me/App","branch":"pay","text":"MERGED","finished":true,"wake":false}`),
	})
	d.must(err)
	d.isEmpty(w.woken())
	d.is(w.pushed(), "old pay")
	d.has(w.fire("UserPromptSubmit"), "MERGED")
	w.fire("Stop")
	d.is(w.pushed(), "old")
	d.clock.sleep(31 * day)
	w.fire("Stop")
	d.is(w.pushed(), "")
}

// Rules: SES-9.10
func TestQuietBranchesAreNotBoundAndMissNoNews(t *testing.T) {
	d := newDesk(t)
	w := d.listening(d.served("app"))
	w.hook.Recipes = []string{"github-ci", recipes.Watch}
	const branches = 30
	w.run(fmt.Sprintf("for n in $(seq %d); do git branch b$n && git push -q origin b$n; done", branches))
	mail := ""
	bound := func() int {
		for range branches / 4 { // each hook binds only some
			mail += w.fire("Stop")
		}
		all, err := d.inbox.Status(t.Context())
		d.must(err)
		return len(slices.DeleteFunc(all, func(b app.BindingStatus) bool { return b.Subscriber != "app.claude" }))
	}
	if n := bound(); n != 3 {
		t.Errorf("it has %d bindings, want its mailbox and two routes of main", n)
	}
	d.clock.sleep(time.Hour)
	for n := range branches {
		d.news(fmt.Sprint("b", n+1), fmt.Sprintf("RED %d.", n), true)
	}
	d.fail("b7")
	left := bound()
	for n := range branches {
		d.has(mail, fmt.Sprintf("RED %d.", n))
	}
	if d.has(mail, "failed on b7"); left != 3 {
		t.Error("the branches stay bound after their news was read")
	}
}

// Rules: SES-9.3
func TestABranchCountsAsTheOneItTracksOnlyIfItWasPushedThere(t *testing.T) {
	for line, want := range map[string]string{
		"git switch -c work && git push -u origin HEAD:fix":                                        "fix",
		"git push origin main:fix && git switch -c work origin/fix":                                "work",
		"git switch -c work origin/main && " + commit + " && git push origin HEAD:main":            "main",
		"git branch work origin/main && " + commit + " && git push && git switch work && git pull": "work",
	} {
		d := newDesk(t)
		folder := d.served("app")
		d.sh(folder, line)
		if up, err := git.UpstreamOf(t.Context(), searchpath.Lookup{}, folder); up.Branch != want {
			t.Errorf("after %s: %v, %v, want %s", line, up, err, want)
		}
	}
}

// Rules: SES-9.10
func TestThePollerBindsASessionWithoutAWaiterToItsNews(t *testing.T) {
	d := newDesk(t)
	d.listening(d.served("app")).run(pushing("pay") + " && git switch main")
	d.news("pay", "RED", true)
	d.AfterRound(t.Context(), d.inbox, d.BranchesToPoll())
	d.is(d.reasons(), "app.claude: no waiter")
}
