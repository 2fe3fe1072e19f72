package forge

import "maps"

// maxWakes is how often the failures of a check wake before it has passed again (WATCH-9).
const maxWakes = 5

// streak counts the failures of a check since it last passed.
type streak struct {
	Commits int    `json:"commits"`
	Head    string `json:"head"` // the last of them
	Runs    int    `json:"runs"` // of Head, so that re-runs cannot wake without end
}

func (s streak) withFailure(head string) streak {
	if s.Head != head {
		s = streak{Commits: s.Commits + 1, Head: head}
	}
	s.Runs++
	return s
}

func (s streak) length() int { return max(s.Commits, s.Runs) }

// Muted reports whether further failures of some check wake nobody (WATCH-9).
func (s State) Muted() bool { return s.Builds.Wakes >= maxWakes }

// continuingStreaks returns the streaks of the checks that have not passed. What an earlier release has
// counted for the branch goes to the checks that were red then.
func continuingStreaks(old State, look Look) map[string]streak {
	streaks := map[string]streak{}
	if maps.Copy(streaks, old.Builds.Streaks); old.Builds.Streaks == nil {
		for id := range old.Builds.Reported {
			streaks[id] = streak{Commits: old.Builds.Wakes, Head: old.Head}
		}
	}
	for _, check := range look.Checks {
		if check.Result == Green {
			delete(streaks, check.id())
		}
	}
	return streaks
}

func longestStreak(streaks map[string]streak) (length int) {
	for _, s := range streaks {
		length = max(length, s.length())
	}
	return length
}
