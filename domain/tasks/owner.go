package tasks

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

const (
	// OwnerPrefix followed by a queue name names the state that stores the queue's [Owner].
	OwnerPrefix = inbox.ReservedPrefix + "tasks/"
	// LimitOwner is the owner name of the remembered limit that keeps all of a file's jobs (TASK-2.2).
	LimitOwner = "tundish work --file"

	maxSigns = 32
)

// QueueName returns the name of a file's queue and subscription. The file's real path must use forward slashes
// (TASK-2.1).
func QueueName(realPath string) string {
	parts := strings.Split("/"+realPath, "/")
	return nameFrom(parts[len(parts)-2], "tasks") + "-" + nameFrom(parts[len(parts)-1], "file") + "-" + digest(realPath)[:6]
}

func nameFrom(text, fallback string) string {
	words := strings.FieldsFunc(text, func(r rune) bool { return r == ':' || inbox.CheckSubscription(string(r)) != nil })
	return cmp.Or(domain.Truncate(strings.TrimLeft(strings.Join(words, "_"), "-."), 24), fallback)
}

// Project is where a runner works: either a repository or a plain directory.
type Project struct {
	Folder string `json:"folder"` // the main worktree, or the plain directory
	// Signs holds digests of the values by which clones of a repository are recognized. It is empty if there is no
	// commit and no remote.
	Signs []string `json:"signs,omitempty"`
}

// NewProject returns the project for a directory. shared holds the first commit and the origin URL of its repository.
func NewProject(folder string, shared ...string) Project {
	p := Project{Folder: folder}
	for _, text := range shared {
		if text != "" {
			p.Signs = append(p.Signs, digest(text)) // an address may contain a password
		}
	}
	return p
}

// Is reports whether two projects are the same directory or clones of the same repository. If the database is on a
// server, a matching directory is not enough to identify a repository, because different machines can use the same
// path.
func (p Project) Is(other Project, isOnServer bool) bool {
	if areRepositories := len(p.Signs) > 0 && len(other.Signs) > 0; p.Folder == other.Folder && !(isOnServer && areRepositories) {
		return true
	}
	isCloneOfOther := slices.Contains(p.Signs, digest(other.Folder)) || slices.Contains(other.Signs, digest(p.Folder))
	return isCloneOfOther || slices.ContainsFunc(p.Signs, func(sign string) bool { return slices.Contains(other.Signs, sign) })
}

// Owner is the file and the project to which a queue belongs. The zero value means that there is no owner.
type Owner struct {
	Path       string  `json:"path"`       // the file's real path
	Repository string  `json:"repository"` // the main worktree of the file's repository, or else its directory
	InnerPath  string  `json:"inner_path"` // the file's path within its own worktree
	Project    Project `json:"project"`
}

// After returns the owner to store in place of earlier. The result still recognizes clones of the earlier owner's
// project.
func (o Owner) After(earlier Owner) Owner {
	signs := slices.Clone(earlier.Project.Signs)
	for _, sign := range o.Project.Signs {
		if !slices.Contains(signs, sign) {
			signs = append(signs, sign)
		}
	}
	o.Project.Signs = signs[max(0, len(signs)-maxSigns):]
	return o
}

// Queue is the stored state of a file's queue.
type Queue struct {
	Owner   Owner
	Version int64 // version of the owner's state; 0 for none
	Jobs    []Job // ascending
	IdleFor int64 // seconds since a job was last published, started or finished
	IsInUse bool  // a subscription or a queue has the name
}

// IsReadOtherwise reports whether the queue has jobs for headings while the list has tasks for checkboxes, or vice
// versa. In that case, no task could be matched to its job (TASK-5.2).
func (q Queue) IsReadOtherwise(list List) bool {
	return slices.ContainsFunc(q.Jobs, func(job Job) bool { return job.Key.IsSection != list.IsBySections })
}

// Claim holds the facts that determine whether a runner may use a queue.
type Claim struct {
	Queue      Queue
	Claimant   Owner
	IsNamed    bool // the user has chosen the queue's name
	IsOnServer bool

	// These fields describe the state of the queue's owner as seen from this machine.
	IsSameFile, IsFileGone, IsProjectGone bool
}

// abandonedAge is the number of idle seconds after which a queue without a file counts as abandoned.
const abandonedAge = 30 * 24 * 3600

// IsAbandoned reports whether the queue's file is gone and its jobs have been idle for so long that an identical task
// in another file counts as new work (TASK-2.4).
func (c Claim) IsAbandoned() bool { return c.IsFileGone && c.Queue.IdleFor >= abandonedAge }

// Conflict is the reason that a runner may not use a queue.
type Conflict uint8

// The values of Conflict.
const (
	NoConflict   Conflict = iota
	NotAFiles             // the name is in use, but not by a file's queue
	OtherFile             // the queue belongs to another file that still exists
	OtherProject          // the queue has run in another project
)

// Conflict returns the conflict, if any, that prevents the claim (TASK-2.3). A queue that contains a file's jobs but
// has no owner, for example after an import, can be claimed.
func (c Claim) Conflict() Conflict {
	hasOwner := c.Queue.Version != 0
	switch {
	case !hasOwner && c.IsNamed && c.Queue.IsInUse && len(c.Queue.Jobs) == 0:
		return NotAFiles
	case !hasOwner:
		return NoConflict
	case !c.IsSameFile && !c.IsFileGone:
		return OtherFile
	case !c.IsSameProject():
		return OtherProject
	}
	return NoConflict
}

// IsSameProject reports whether the claimant works in the project in which the queue has run. If that project was a
// plain directory, it also returns true when the directory no longer exists or contains the file's own project.
func (c Claim) IsSameProject() bool {
	owned, own := c.Queue.Owner.Project, c.Claimant.Project
	rest, hasPrefix := strings.CutPrefix(own.Folder, owned.Folder)
	ranAboveProject := own.Folder == c.Claimant.Repository && hasPrefix && strings.IndexAny(rest, `/\`) == 0
	return owned.Is(own, c.IsOnServer) || len(owned.Signs) == 0 && (c.IsProjectGone || ranAboveProject)
}

// IsCopy reports whether the queue belongs to the claimant's file under another name or path, such as its path in
// another worktree or its path before the repository was moved (TASK-2.4).
func (c Claim) IsCopy() bool {
	owner := c.Queue.Owner
	isCounterpart := owner.InnerPath == c.Claimant.InnerPath && (owner.Repository == c.Claimant.Repository || c.IsFileGone)
	return (c.IsSameFile || isCounterpart) && owner.Project.Is(c.Claimant.Project, c.IsOnServer)
}
