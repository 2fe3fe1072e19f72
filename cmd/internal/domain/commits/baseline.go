package commits

import (
	"maps"
	"path"
	"slices"
	"strings"
)

// Change is a path that differs between a commit, the index and the folder. Paths have slashes, and begin at the top of
// the worktree.
type Change struct {
	Path         string
	Old          Entry // in the commit
	IsStaged     bool  // the index differs from the commit
	IsUnstaged   bool  // the folder differs from the index
	IsDeleted    bool  // the later of the things that are compared lacks it
	IsRepository bool  // it is a submodule or a nested repository
	IsUsers      bool  // it is the checklist, the database or a file that takes the runner's output
	WasIgnored   bool  // the job has moved an ignored file here, or an ignored folder above it
}

// Entry is a file in a commit. The zero value stands for none.
type Entry struct{ Mode, Object string }

// Status describes a worktree.
type Status struct {
	Head      string // empty before the first commit
	Branch    string // empty if HEAD is detached
	IsMerging bool   // a merge, a rebase or the like is unfinished
	Changes   []Change
	Ignored   []string // a folder ends with a slash
	// Skipped has a digest of each file that git was told to skip. It is empty for one that is absent.
	Skipped map[string]string
}

// Baseline is the worktree as a job has found it.
type Baseline struct {
	Head, Branch string

	ignored map[string]bool // files and folders
	skipped map[string]string
	staged  map[string]bool // by the user
}

// Next returns the baseline of a job that begins now. The first is made from a Baseline that has only its Branch. A file
// stays spared although an earlier job has taken it out of .gitignore.
func (b Baseline) Next(now Status) Baseline {
	next := Baseline{Head: now.Head, Branch: b.Branch, ignored: map[string]bool{}, skipped: now.Skipped, staged: map[string]bool{}}
	for _, name := range now.Ignored {
		next.ignored[strings.TrimSuffix(name, "/")] = true
	}
	for _, change := range now.Changes {
		if b.isHidden(change) {
			next.ignored[change.Path] = true
		}
		if change.IsStaged {
			next.staged[change.Path] = true
		}
	}
	return next
}

// isHidden reports whether git was told to ignore or to skip a file when the job began.
func (b Baseline) isHidden(change Change) bool {
	_, isSkipped := b.skipped[change.Path]
	return isSkipped || change.WasIgnored || IsWithin(change.Path, b.ignored)
}

// IsWithin reports whether a set has a path, or one of the folders above it.
func IsWithin(name string, set map[string]bool) bool {
	for ; name != "." && name != "/"; name = path.Dir(name) {
		if set[name] {
			return true
		}
	}
	return false
}

// Split divides changes into the job's work, and those that the runner never commits, restores or removes (WORK-8.5,
// WORK-8.7).
func (b Baseline) Split(changes []Change) (work, spared []Change) {
	for _, change := range changes {
		if change.IsUsers || b.isHidden(change) {
			spared = append(spared, change)
		} else {
			work = append(work, change)
		}
	}
	return work, spared
}

// Staging is what makes the index hold a job's work.
type Staging struct {
	Add   []string
	Reset []Change // each gets its Old entry
}

// Stage returns how to stage the job's work. It also unstages the spared files that the job has staged.
func (b Baseline) Stage(now Status) (staging Staging) {
	work, spared := b.Split(now.Changes)
	for _, change := range work {
		switch {
		case !change.IsUnstaged:
		case change.IsDeleted:
			staging.Reset = append(staging.Reset, Change{Path: change.Path})
		default:
			staging.Add = append(staging.Add, change.Path)
		}
	}
	for _, change := range spared {
		if change.IsStaged && !b.staged[change.Path] {
			staging.Reset = append(staging.Reset, change)
		}
	}
	return staging
}

// SparedEdits returns the spared files that a commit has, and that differ from it (WORK-8.9).
func (b Baseline) SparedEdits(now Status) []string {
	_, spared := b.Split(now.Changes)
	return pathsOf(spared, func(change Change) bool { return change.Old != Entry{} })
}

// Exposed returns the files that were ignored when the job began, and no longer are.
func (b Baseline) Exposed(now Status) []string {
	return pathsOf(now.Changes, func(change Change) bool { return !change.IsUsers && b.isHidden(change) })
}

// KeepsCommits reports whether the agent's own commits stay (WORK-8.10). changes has those of each commit. Otherwise
// only their result does, because they have rewritten earlier work, or would put an ignored file into the history.
func (b Baseline) KeepsCommits(descendFromHead bool, changes []Change) bool {
	hasHiddenFile := slices.ContainsFunc(changes, b.isHidden)
	return descendFromHead && !hasHiddenFile
}

// Cause is a kind of Obstacle.
type Cause uint8

// The values of Cause.
const (
	NoObstacle Cause = iota
	NoCommit
	Merging
	Detached
	OtherBranch
	Uncommitted
	ChangedRepository
	ChangedSkippedFile
	IgnoredInTheWay // restoring the folder would remove an ignored file
)

// Obstacle is a reason why the runner stops, and leaves the folder as it is.
type Obstacle struct {
	Cause Cause
	Paths []string
}

func obstacleIf(cause Cause, paths []string) Obstacle {
	if len(paths) == 0 {
		return Obstacle{}
	}
	return Obstacle{cause, paths}
}

// ObstacleToStart returns why no job may begin (WORK-8.1, WORK-8.8).
func (b Baseline) ObstacleToStart(now Status) Obstacle {
	if cause := b.obstacleInHead(now); cause != NoObstacle {
		return Obstacle{Cause: cause}
	}
	work, _ := b.Split(now.Changes)
	return obstacleIf(Uncommitted, pathsOf(work, func(Change) bool { return true }))
}

// ObstacleToStaging returns why the job's work can neither be committed nor set aside (WORK-8.5). committed has the
// changes in the agent's own commits.
func (b Baseline) ObstacleToStaging(now Status, committed []Change) Obstacle {
	if cause := b.obstacleInHead(now); cause != NoObstacle {
		return Obstacle{Cause: cause}
	}

	work, _ := b.Split(slices.Concat(now.Changes, committed))
	if repositories := pathsOf(work, func(change Change) bool { return change.IsRepository }); len(repositories) > 0 {
		return Obstacle{ChangedRepository, repositories}
	}

	var changed []string
	for _, name := range slices.Sorted(maps.Keys(now.Skipped)) {
		if now.Skipped[name] != b.skipped[name] {
			changed = append(changed, name)
		}
	}
	return obstacleIf(ChangedSkippedFile, changed)
}

func (b Baseline) obstacleInHead(now Status) Cause {
	switch {
	case now.IsMerging:
		return Merging
	case now.Branch != b.Branch:
		return OtherBranch
	case now.Branch == "":
		return Detached
	case now.Head == "":
		return NoCommit
	}
	return NoObstacle
}

// ObstacleToRestoring returns the ignored files that git would remove to bring back the deleted ones, because a file has
// become a folder or the other way round.
func ObstacleToRestoring(deleted, ignored []string) Obstacle {
	files, folders := map[string]bool{}, map[string]bool{}
	for _, name := range deleted {
		files[name] = true
		for folder := path.Dir(name); folder != "."; folder = path.Dir(folder) {
			folders[folder] = true
		}
	}

	var inTheWay []string
	for _, name := range ignored {
		isBelowFile := IsWithin(path.Dir(name), files) // the Dir of "a/" is "a"
		if isBelowFile || folders[name] {
			inTheWay = append(inTheWay, name)
		}
	}
	return obstacleIf(IgnoredInTheWay, inTheWay)
}

// pathsOf returns those of the selected changes, each once and in order.
func pathsOf(changes []Change, selects func(Change) bool) (paths []string) {
	for _, change := range changes {
		if selects(change) {
			paths = append(paths, change.Path)
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}
