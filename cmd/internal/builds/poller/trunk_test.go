package poller

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/internal/test/githubtest"
)

// logRef adds a line to git's log of a reference, in a folder that then passes for a worktree.
func (r *rig) logRef(folder, ref, commit, message string) {
	for name, line := range map[string]string{
		"HEAD": "ref: refs/heads/main\n", "logs/HEAD": "", "logs/" + ref: "",
	} {
		path := filepath.Join(folder, ".git", name)
		old, _ := os.ReadFile(path)
		if line == "" {
			line = fmt.Sprintf("%s%040d %s me <me@example.com> %d +0000\t%s\n", old, 0, commit, time.Now().Unix(), message)
		}
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(line), 0o600)); err != nil {
			r.Fatal(err)
		}
	}
}

// pushByHand has the user push to main from a folder, and returns the commit.
func (r *rig) pushByHand(folder string) string {
	commit := r.repo.Push("main", "me")
	r.logRef(folder, "refs/remotes/origin/main", commit, "update by push")
	return commit
}

// trunk is the truth about main. Its deployment runs only there, and a new commit cancels it. Its audit is always red.
type trunk struct {
	*desk
	folder   string
	run      *githubtest.Run // nil if none is running
	isFrozen bool            // nobody pushes any more, except to repair it

	cause          []string // the names of the commit that has broken it; nil while it is sound
	isUsersCause   bool
	hasUsersCommit bool // since the last pass
	breaks         []*breakage
	isRed          bool
}

// breakage is a time from a first failure to the next pass.
type breakage struct {
	cause                        []string
	isUsersCause, hasUsersCommit bool
	told                         []string
}

func newTrunk(d *desk) *trunk {
	t := &trunk{desk: d}
	t.build()
	t.finish()
	return t
}

// land records the new head of main. name is that of the user's merge or push, and is empty for a colleague's commit.
func (t *trunk) land(name string) {
	t.hasUsersCommit = t.hasUsersCommit || name != ""
	if t.cause == nil && t.rng.IntN(3) == 0 {
		t.cause, t.isUsersCause = []string{t.repo.Head("main")[:7], name}, name != ""
	}
	if isInGroup := t.rng.IntN(4) == 0; isInGroup {
		t.repo.Push("main", "ann")
	}
	t.build()
	if isReleased := t.rng.IntN(4) == 0; isReleased { // with [skip ci]
		t.repo.Push("main", "release[bot]")
	}
}

func (t *trunk) build() {
	if t.run != nil {
		t.run.End("cancelled")
	}
	t.repo.Run("main", "Audit", "audit").End("failure")
	t.run = t.repo.Run("main", "Deploy", "migrate")
}

func (t *trunk) finish() {
	if t.cause == nil {
		t.run.End("success")
		t.isRed, t.hasUsersCommit = false, false
	} else if t.run.End("failure"); !t.isRed {
		t.isRed, t.breaks = true, append(t.breaks, &breakage{cause: t.cause, isUsersCause: t.isUsersCause, hasUsersCommit: t.hasUsersCommit})
	}
	t.run = nil
}

func (t *trunk) step() {
	switch n := t.rng.IntN(8); {
	case t.run != nil && (n < 6 || t.isFrozen):
		t.finish()
	case t.isRed && !t.breaks[len(t.breaks)-1].hasUsersCommit && n < 3:
		t.repo.Push("main", "ann")
		t.repair()
	case t.isFrozen:
	case n == 6:
		t.repo.Push("main", "ann")
		t.land("")
	case n == 7:
		t.land(t.pushByHand(t.folder)[:7])
	}
}

func (t *trunk) repair() {
	t.cause = nil
	t.build()
	t.finish()
}

// tell notifies the user of a red main. They repair it at once, if it is red.
func (t *trunk) tell(text string) {
	if !t.isRed || strings.Contains(text, "audit") {
		t.Errorf("the user is blamed wrongly: %s", text)
		return
	}
	last := t.breaks[len(t.breaks)-1]
	if last.told = append(last.told, text); len(last.told) == 1 {
		t.pushByHand(t.folder)
		t.repair()
	}
}

// audit checks what the user was told of each breakage, and sums them up.
func (t *trunk) audit() string {
	caused := 0
	for _, b := range t.breaks {
		want := 0
		if b.hasUsersCommit {
			want = 1
		}
		isNamed := slices.ContainsFunc(b.cause, func(name string) bool { return strings.Contains(strings.Join(b.told, ""), name) })
		if len(b.told) != want || b.isUsersCause && !isNamed {
			t.Errorf("want %d notifications that name the cause of a red main, got %+v", want, *b)
		}
		if b.isUsersCause {
			caused++
		}
	}
	return fmt.Sprintf("main was red %d times, %d of them by the user's doing", len(t.breaks), caused)
}
