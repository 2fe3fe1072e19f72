package commits

import (
	"maps"
	"slices"
)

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
	LostFilter  // a file might enter git without the filter that encrypts it
	RefusedName // git does not accept the name of a new file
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
	return obstacleIf(Uncommitted, pathsOf(work, func(change Change) bool { return !change.IsOnlyBuilt }))
}

// ObstacleToStaging returns why the job's work can neither be committed nor set aside (WORK-8.14). committed has the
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

// Unconfirmed returns the untracked files of the job's work that are not among the staged changes. Git may have skipped
// them, which it does without failing.
func (b Baseline) Unconfirmed(before Status, staged []Change) []string {
	isStaged := SetOf(pathsOf(staged, func(Change) bool { return true }))
	work, _ := b.Split(before.Changes)
	return pathsOf(work, func(change Change) bool { return change.IsUntracked && !isStaged[change.Path] })
}

// ObstacleInNames returns those of the unconfirmed files that are still untracked (WORK-8.14).
func ObstacleInNames(unconfirmed []string, now Status) Obstacle {
	suspects := SetOf(unconfirmed)
	return obstacleIf(RefusedName, pathsOf(now.Changes, func(change Change) bool { return change.IsUntracked && suspects[change.Path] }))
}
