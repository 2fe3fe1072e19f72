package polls

import (
	"cmp"
	"slices"

	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/internal/domain/verdict"
)

// maxUpdatesInARow limits Summary.UpdatedFrom.
const maxUpdatesInARow = 50

// withUpdates records the earlier heads to which the head only adds updates from the base (SEE-9.4). last is the
// summary before s.
func (s Summary) withUpdates(look forge.Look, last Summary) Summary {
	parent := look.Details.UpdatedFrom
	switch {
	case s.Head == last.Head && len(last.UpdatedFrom) > 0:
		s.UpdatedFrom, s.WorkSince = last.UpdatedFrom, last.WorkSince
	case parent == "":
	case parent == last.Head:
		kept := last.UpdatedFrom[max(0, len(last.UpdatedFrom)-maxUpdatesInARow):]
		s.UpdatedFrom, s.WorkSince = append(slices.Clip(kept), parent), cmp.Or(last.WorkSince, last.HeadSince)
	default:
		s.UpdatedFrom = []string{parent}
	}
	return s
}

// Attempts sums up the checks of a commit, so that a later poll can tell whether another has begun.
type Attempts struct {
	Count int    `json:"count"`
	Hash  uint32 `json:"hash"`
}

// withOldChecks records whether a check has begun since the base of the open pull request was changed (SEE-9.5).
// last is the summary before s.
func (s Summary) withOldChecks(look forge.Look, last Summary) Summary {
	if !s.HasOpenPull() {
		return s
	}
	counting := slices.DeleteFunc(slices.Clone(look.Checks), func(check forge.Check) bool { return check.Unprompted })
	s.Attempts = Attempts{len(counting), hashAttempts(counting)}
	if s.Head != last.Head || s.Pull != last.Pull {
		return s
	}
	if look.Details.Lacks(verdict.OfChecks) {
		s.Attempts = last.Attempts
	}

	isNewBase := last.Open.Base != "" && s.Open.Base != last.Open.Base
	wasRerun := s.Attempts.Hash != last.Attempts.Hash && !last.IsRunning() // the end of a check can change its attempt too
	hasBegun := last.Attempts.Count > 0 && (s.Attempts.Count > last.Attempts.Count || wasRerun)
	s.Open.HasOldChecks = (isNewBase || last.Open.HasOldChecks) && last.Checks != string(verdict.None) && !hasBegun
	return s
}
