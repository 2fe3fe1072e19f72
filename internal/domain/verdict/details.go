package verdict

// Details is what tundish's own poller knows about a branch beyond the released fields of
// forge.Look. The zero value means that nothing more is known.
type Details struct {
	// Hidden and Unreported become the fields of [Facts].
	Hidden     bool
	Unreported []string

	// PreviousGroups has the groups of checks of the last commit before the head that had any, each with
	// its name. A name may be empty.
	PreviousGroups map[string]string
	// StartSeconds is how long after a push a check may take to appear. 0 means five minutes.
	StartSeconds int64

	// Overtaken has the groups whose run counts although a newer one exists. The poller of an earlier
	// release sees only the newer one, and forgets these failures each time that it stores the state.
	// BesideEarlier says that it has just done so. They are then no news, or they would be at each poll.
	Overtaken              map[string]bool
	StoredByEarlierRelease bool

	// OnBase returns the failure of a check's counterpart on the base branch, or nil if that has
	// not failed or cannot be read. It may be nil, and is called only for a failure that is news.
	OnBase func(CheckID) *BaseFailure
	// Rerun returns the command that runs red checks again, or "". If no command covers exactly
	// these, it is that of the first. It may be nil.
	Rerun func([]CheckID) string
	// Reviewed has the commit that a review or a comment on a line is about, by the remark's ID.
	Reviewed map[string]string
}

// CheckID has the Group and the Key of a forge.Check.
type CheckID struct{ Group, Key string }

// BaseFailure is a red check of the base branch.
type BaseFailure struct {
	Branch, Commit string
	Step           string
	TimedOut       bool
	// Cause returns about limit bytes that explain it, or none.
	Cause func(limit int) string
}
