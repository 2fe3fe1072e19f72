package session

import (
	"path/filepath"
	"slices"
	"testing"
	"time"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
)

// byUser runs a command outside of any turn. Git logs whole seconds, so it comes a little later.
func (d desk) byUser(folder, line string) {
	d.Helper()
	tick()
	d.sh(folder, `export GIT_COMMITTER_DATE="$(($(date +%s) + 3)) +0000"; `+line)
	d.round()
}

// committedInWorktree returns a session of the folder app that has committed on the branch pay, in the worktree wt.
func (d desk) committedInWorktree() (w *window, folder string) {
	folder = d.served("app")
	d.sh(folder, lastYear+"git worktree add -q -b pay ../wt")
	w = d.listening(folder)
	w.hook.Input.Folder = filepath.Join(d.Home, "wt")
	w.run(commit)
	return w, folder
}

const amend = "git commit -q --amend --allow-empty -m better"

// Rules: SES-9.17
func TestASessionKeepsABranchThatTheUserHasTouched(t *testing.T) {
	for name, line := range map[string]string{
		"amended":          "cd ../wt && " + amend,
		"continued":        "cd ../wt && git commit -q --allow-empty -m more",
		"rebased":          "git commit -q --allow-empty -m base && cd ../wt && git rebase -q main",
		"worktree removed": "git worktree remove ../wt",
		"log removed":      "rm .git/worktrees/wt/logs/HEAD",
		"moved and edited": "git worktree remove ../wt && git worktree add -q ../mine pay && cd ../mine && " + amend,
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			w, folder := d.committedInWorktree()
			d.byUser(folder, line+" && git push -q origin pay")
			d.is(w.pushed(), "pay")
		})
	}
}

// Rules: SES-9.17
func TestACommitOfAScriptKeepsItsBranchToo(t *testing.T) {
	d := newDesk(t)
	folder := d.served("app")
	w := d.listening(folder)
	w.begin()
	time.Sleep(time.Second) // git logs whole seconds
	d.sh(folder, "git switch -qc pay && "+commit+" && git switch -q main")
	w.fire("Stop")
	d.byUser(folder, "git switch -q pay && "+amend+" && git push -q origin pay pay:other && git switch -q main")
	d.is(w.pushed(), "pay")
}

// Rules: SES-9.17
func TestAnEarlierCommitYieldsToAnyOtherSession(t *testing.T) {
	for name, takeOver := range map[string]func(other *window){
		"it has the branch checked out": func(*window) {},
		"it has committed since":        func(other *window) { other.run(commit + " && git switch -q --detach") },
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			w, folder := d.committedInWorktree()
			d.sh(folder, lastYear+"git worktree remove ../wt && git worktree add -q ../second pay")
			second := filepath.Join(d.Home, "second")
			takeOver(d.listening(second))
			d.byUser(second, "git switch -q pay && "+amend+" && git push -q origin pay")
			d.is(w.pushed(), "")
		})
	}
}

// Rules: SES-9.17, WATCH-3.6
func TestAForgedCommitClaimsNoBranchOfAnotherRepository(t *testing.T) {
	d := newDesk(t)
	blog := d.clone("blog", "me/blog", "private")
	d.sh(blog, "git init -q --bare ../server/me/blog.git")
	w := d.listening(d.served("app"))
	w.begin()
	w.hook.Input.Folder = filepath.Join(d.Home, "app", "nested")
	d.sh(d.Home, "mkdir app/nested")
	d.sh(w.hook.Input.Folder, "git init -qb private && "+commit+" && echo "+blog+"/.git >.git/commondir")
	w.report(commit)
	w.fire("Stop")
	d.byUser(blog, commit+" && git push -q origin private")
	d.is(w.pushed(), "")
}

// Rules: WATCH-3.6
func TestOneRealPushOpensNoOtherBranchOfItsRepository(t *testing.T) {
	d := newDesk(t)
	d.sh(d.clone("blog", "me/blog", "private"), "git init -q --bare ../server/me/blog.git && git push -q origin private")
	w := d.listening(d.served("app"))
	w.run("git init -qb typo nested && cd nested && git remote add origin git@example.com:me/blog.git && git commit -q --allow-empty -m typo && git push -q origin typo")
	d.is(w.pushed(), "typo")
	w.run(`cd nested && cp .git/logs/refs/remotes/origin/typo .git/logs/refs/remotes/origin/private && touch .git/refs/remotes/origin && : git push origin private`)
	d.is(w.pushed(), "typo")
}

// Rules: SES-9.18
func TestAFolderWithoutGitNamesNoRemote(t *testing.T) {
	d := newDesk(t)
	d.sh(d.Home, `mkdir -p notes/objects notes/refs && echo 'ref: refs/heads/private' >notes/HEAD &&
		printf '[core]\nbare = true\n[remote "origin"]\nurl = git@example.com:me/blog.git\n' >notes/config`)
	folder := filepath.Join(d.Home, "notes")
	d.listening(folder)
	if watched := d.BranchesToPoll(); watched != nil {
		t.Errorf("the poller watches %v", watched)
	}
	if branch, err := git.UpstreamOf(t.Context(), searchpath.Lookup{}, folder); err == nil {
		t.Errorf("tundish watch would poll %v there", branch)
	}
}

// Rules: SES-9.11
func TestAPushIsFoundAfterTheClockWasSetBack(t *testing.T) {
	d := newDesk(t)
	w, folder := d.committedInWorktree()
	s := d.Records.Sessions()[0]
	work, hour := d.Records.Work(s), time.Hour.Microseconds()
	d.write(d.Records.WorkFile(s), "")
	for i := range work.Spans {
		work.Spans[i].From += hour
		work.Spans[i].Until += hour
	}
	work.Commits[0].At = rules.Moment{Earliest: work.Commits[0].At.Earliest + hour, Latest: work.Commits[0].At.Latest + hour}
	work.SearchedUntil = time.Now().UnixMicro() + hour
	d.must(d.Records.AddWork(t.Context(), s, work))

	d.byUser(folder, "git push -q origin pay")
	d.is(w.pushed(), "pay")
	if !slices.Contains(d.BranchesToPoll(), Upstream{Server: "example.com", Repo: "me/app", Branch: "pay"}) {
		t.Errorf("the poller watches %v", d.BranchesToPoll())
	}
}
