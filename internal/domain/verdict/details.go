package verdict

// Details holds the facts about a branch that tundish's own poller provides in addition to the
// released fields of forge.Look. They live here so that they can change without breaking the public
// API. The zero value means that nothing more is known.
type Details struct {
	// Hidden and Unreported are copied to the fields of [Facts] with the same names.
	Hidden     bool
	Unreported []string

	// PreviousGroups maps each group of checks to its name, for the last commit before the head
	// that had any checks. A name may be empty.
	PreviousGroups map[string]string
	// StartSeconds is how long after a push a check may take to appear. 0 means five minutes.
	StartSeconds int64

	// Overtaken has the groups of checks whose result comes from an older run, because the newest
	// run skipped its jobs. The poller of an earlier release sees only the newest run, so it drops
	// the failures of these groups whenever it stores the state. StoredByEarlierRelease says that
	// such a poller stored the state last. These failures are then not treated as new, or they
	// would be reported at every poll.
	Overtaken              map[string]bool
	StoredByEarlierRelease bool

	// OnBase returns the failure of the same check on the base branch, or nil if the check has not
	// failed there or cannot be read. OnBase may be nil, and is called only for a new failure.
	OnBase func(CheckID) *BaseFailure
	// Rerun returns a shell command that runs the given red checks again, or "". If no command
	// covers exactly those checks, it returns the command for the first one. Rerun may be nil.
	Rerun func([]CheckID) string
	// Reviewed maps the ID of a review or a line comment to the commit that it is about.
	Reviewed map[string]string
}

// CheckID identifies a forge.Check by its Group and Key.
type CheckID struct{ Group, Key string }

// BaseFailure is a red check of the base branch.
type BaseFailure struct {
	Branch, Commit string
	Step           string
	TimedOut       bool
	// Cause returns about limit bytes that explain the failure, or "".
	Cause func(limit int) string
}
