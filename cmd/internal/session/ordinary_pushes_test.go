package session

import (
	"fmt"
	"slices"
	"testing"
)

// Rules: SES-9.8
func TestTheSameCommitCountsOnEachRemoteToWhichItIsPushed(t *testing.T) {
	d := newDesk(t)
	folder := d.served("app")
	d.sh(folder, "git init -q --bare ../server/me/fork.git && git remote add fork git@example.com:me/fork.git")
	w := d.listening(folder)
	w.run(pushing("base"))
	w.begin()
	w.call(pushing("pay"))
	tick()
	w.call("git push fork pay")
	d.round()
	if !slices.Contains(d.BranchesToPoll(), Upstream{Server: "example.com", Repo: "me/fork", Branch: "pay"}) {
		t.Errorf("the poller watches %v", d.BranchesToPoll())
	}
}

// Rules: SES-9.8
func TestAFolderIsFoundAtTheEndOfALongCommand(t *testing.T) {
	text := ""
	for n := range 500 {
		text += fmt.Sprint(" word", n)
	}
	for _, before := range []string{"echo" + text, "mkdir a b c d e f g h i"} {
		d := newDesk(t)
		w := d.listening(d.served("app"))
		d.clone("clone", "me/app", "other")
		w.run(before + " && git -C ../clone push origin HEAD:pay")
		d.is(w.pushed(), "pay")
	}
}

// Rules: SES-9.8
func TestThePushOfAnotherWorktreeIsTakenOnlyByACallThatNamesItsBranch(t *testing.T) {
	for _, subagent := range []bool{false, true} {
		d := newDesk(t)
		folder := d.served("app")
		d.sh(folder, lastYear+"git worktree add -b mine ../mine")
		w := d.listening(folder)
		w.hook.Input.Subagent = subagent
		w.begin()
		d.sh(folder, "cd ../mine && "+commit+" -m user && git push origin mine")
		w.call(pushing("pay"))
		d.round()
		d.is(w.pushed(), "pay")

		d.sh(folder, "cd ../mine && "+commit)
		w.call("git push origin mine")
		d.round()
		d.is(w.pushed(), "mine pay")
	}
}
