package tasks

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/table"
)

func ownClaim() Claim {
	owner := Owner{Path: "/shop/TODO.md", Repository: "/shop", InnerPath: "TODO.md", Project: NewProject("/shop", "first", "")}
	return Claim{Queue: Queue{Owner: owner, Version: 1, IsInUse: true}, Claimant: owner, IsNamed: true, IsSameFile: true}
}

// Rules: TASK-2.3
func TestQueueBelongsToOneFileAndOneProject(t *testing.T) {
	row := table.Of(t, ownClaim(), Claim.Conflict)
	row("the next night", NoConflict, nil)
	row("a free name", NoConflict, func(c *Claim) { c.Queue = Queue{} })
	row("a name in use", NotAFiles, func(c *Claim) { c.Queue.Version = 0 })
	row("the file's own name", NoConflict, func(c *Claim) { c.Queue.Version, c.IsNamed = 0, false })
	row("imported jobs", NoConflict, func(c *Claim) { c.Queue.Version, c.Queue.Jobs = 0, []Job{{ID: 1}} })
	row("another file", OtherFile, func(c *Claim) { c.IsSameFile = false })
	row("a moved file", NoConflict, func(c *Claim) { c.IsSameFile, c.IsFileGone = false, true })
	row("another repository", OtherProject, func(c *Claim) { c.Claimant.Project, c.IsProjectGone = NewProject("/blog", "other", ""), true })
	row("a clone", NoConflict, func(c *Claim) { c.Claimant.Project = NewProject("/clone", "first") })
	row("a shallow clone", NoConflict, func(c *Claim) { c.Claimant.Project = NewProject("/clone", "last", "/shop") })
	row("rewritten history", NoConflict, func(c *Claim) { c.Claimant.Project = NewProject("/shop", "other") })
	row("another machine's folder", OtherProject, func(c *Claim) { c.Claimant.Project, c.IsOnServer = NewProject("/shop", "other"), true })
	row("another plain folder", OtherProject, func(c *Claim) { c.Queue.Owner.Project = NewProject("/old") })
	for folder, want := range map[string]Conflict{"/src/shop": NoConflict, "/src/blog": OtherProject} {
		row("from the folder above to "+folder, want, func(c *Claim) {
			c.Queue.Owner.Project, c.Claimant.Repository, c.Claimant.Project.Folder = NewProject("/src"), "/src/shop", folder
		})
	}
	row("a moved plain folder", NoConflict, func(c *Claim) { c.Queue.Owner.Project, c.IsProjectGone = NewProject("/old"), true })
}

// Rules: TASK-2.4
func TestCopiesOfAFile(t *testing.T) {
	inWorktree := ownClaim()
	inWorktree.IsSameFile = false
	row := table.Of(t, inWorktree, Claim.IsCopy)
	row("in a worktree", true, nil)
	row("another file", false, func(c *Claim) { c.Claimant.InnerPath = "PLAN.md" })
	row("another spelling", true, func(c *Claim) { c.Claimant.InnerPath, c.IsSameFile = "todo.md", true })
	row("in a clone", false, func(c *Claim) { c.Claimant.Repository = "/clone" })
	row("after a move", true, func(c *Claim) { c.Claimant.Repository, c.IsFileGone = "/moved", true })
	row("for another project", false, func(c *Claim) { c.Claimant.Project = NewProject("/blog") })
}

// Rules: TASK-2.1
func TestEachPathHasAValidNameOfItsOwn(t *testing.T) {
	seen := map[string]bool{}
	for path, start := range map[string]string{
		"/a/shop/TODO.md": "shop-TODO.md-", "/b/shop/TODO.md": "shop-TODO.md-", "/TODO": "tasks-TODO-", "/mail:my app/任务": "mail_my_app-file-",
		"/-x/" + strings.Repeat("y", 200): "x-yyy",
	} {
		name := QueueName(path)
		if !strings.HasPrefix(name, start) || seen[name] || inbox.CheckSubscription(name) != nil {
			t.Errorf("%s has the name %q", path, name)
		}
		seen[name] = true
	}
}

// Rules: TASK-2.4
func TestAnIdleQueueWithoutAFileIsAbandoned(t *testing.T) {
	check := table.Of(t, Claim{Queue: Queue{IdleFor: 30 * 24 * 3600}, IsFileGone: true}, Claim.IsAbandoned)
	check("idle for 30 days", true, nil)
	check("a second less", false, func(c *Claim) { c.Queue.IdleFor-- })
	check("its file exists", false, func(c *Claim) { c.IsFileGone = false })
}
