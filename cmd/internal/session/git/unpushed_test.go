//go:build unix

package git

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/internal/test/short"
)

// withPushedFix leaves the folder app on the branch fix, which it has pushed. The clone other plays the server's part.
const withPushedFix = `
git config --global user.name a && git config --global user.email a@example.test
commit() { echo "$1" >"$1" && git add -A && git commit -qm "$1"; }
onServer() { git clone -q ../server ../other && (cd ../other && commit theirs && git push -q && git switch -q fix && git rebase -q main && git push -qf); }
git init -qb main --bare server && git init -qb main app && cd app && git remote add origin ../server
commit base && git push -qu origin main && git switch -qc fix && commit first && git push -qu origin fix
`

// Rules: SEE-9.3
func TestACommitInANewCloneStaysUnpushedWhenTheServerMovesOn(t *testing.T) {
	for script, want := range map[string]bool{
		"git clone -q server copy && cd copy && git switch -q fix":                false,
		"git clone -q server copy && cd copy && git switch -q fix && commit more": true,
		"git clone -qb fix server copy && cd copy && commit more":                 true,
	} {
		home, err := inNewHome(t, withPushedFix+"cd .. && "+script)
		if commit, _ := Unpushed(filepath.Join(home, "copy"), "fix", "a newer head"); (commit != "") != want || err != nil {
			t.Errorf("after %q, got %q (%v)", script, commit, err)
		}
	}
}

// Rules: SEE-9.3
func TestOnlyACommitSinceTheLastPushIsUnpushed(t *testing.T) {
	short.Skip(t)
	for script, want := range map[string]bool{
		"":                           false,
		"commit more":                true,
		"commit more && git push -q": false,
		"commit more && git switch -qc next && commit next":            true,
		"commit more && git reset -q --hard HEAD~":                     false,
		"git commit -q --amend -m better":                              true,
		"git switch -qc next && commit next":                           false,
		"git switch -q main && commit local && git rebase -q main fix": true,
		"onServer && git fetch -q":                                     false,
		"onServer && git pull -q --rebase":                             false,
		"onServer && git pull -q --rebase && commit more":              true,
		"git switch -qc mine && git branch -qD fix && commit mine && git push -q origin HEAD:fix && commit more": true,
	} {
		home, err := inNewHome(t, withPushedFix+script)
		if commit, canTell := Unpushed(filepath.Join(home, "app"), "fix"); (commit != "") != want || !canTell || err != nil {
			t.Errorf("after %q, got %q and %t (%v)", script, commit, canTell, err)
		}
	}
	home, err := inNewHome(t, withPushedFix+"commit more && rm -r .git/logs")
	if _, canTell := Unpushed(filepath.Join(home, "app"), "fix"); canTell || err != nil {
		t.Errorf("without logs, it can tell (%v)", err)
	}
}

// Rules: SEE-10.2
func TestPushesToABranchAreFoundFromAnyWorktreeButFetchesAreNot(t *testing.T) {
	home, err := inNewHome(t, withPushedFix+"onServer && git fetch -q && git worktree add -q --detach ../mine origin/main && cd ../mine && commit mine && git push -q origin HEAD:main")
	folders := []string{filepath.Join(home, "app"), filepath.Join(home, "mine")}
	recent, future := CommitsPushedTo(folders, "main", time.Now().Add(-time.Hour)), CommitsPushedTo(folders, "main", time.Now().Add(time.Hour))
	if head, _ := run(t.Context(), searchpath.Lookup{}, folders[1], "rev-parse", "HEAD"); len(recent) != 2 || recent[0] != head || future != nil || err != nil {
		t.Errorf("got %q and %q (%v)", recent, future, err)
	}
}
