package verdict

// RemovalSeconds is how long a removal from the merge queue must last before it counts. A merged pull
// request also leaves the queue, just before it shows as merged.
const RemovalSeconds = 25

// Pull holds what the merge of an open pull request depends on, apart from checks and conflicts. An adapter
// fills in what it can see, and decides nothing. It is stored as JSON, so it holds no command and no
// advice: a sandboxed program could forge those (WATCH-11). Its texts are not escaped.
type Pull struct {
	Title     string `json:"title,omitempty"`
	UpdatedAt int64  `json:"updated,omitempty"` // the Unix second of its last push, edit, review or comment

	Draft     bool `json:"draft,omitempty"`
	AutoMerge bool `json:"auto_merge,omitempty"` // it merges by itself once nothing prevents that
	Queued    bool `json:"queued,omitempty"`     // it is in a merge queue

	// Reviews has the standing review of each person whose review counts for a merge, the oldest first.
	// It has no review that only comments, or that was dismissed.
	Reviews []Review `json:"reviews,omitempty"`
	// AppApprovals has the standing approvals of apps. The forge does not say whether they count.
	AppApprovals []Review `json:"app_approvals,omitempty"`
	// Requested names the people and teams whose review is requested and outstanding.
	Requested []string `json:"requested,omitempty"`

	Obstacle    Obstacle `json:"obstacle,omitempty"`     // it counts only while forge.Pull.Mergeable is green
	Rule        string   `json:"rule,omitempty"`         // the forge's words for the obstacle Rules, if it has any
	NeedsRebase bool     `json:"needs_rebase,omitempty"` // only a rebase removes the obstacle Behind

	// IsUnstable says that a check which no rule requires has not passed. It is kept only while checks are hidden.
	IsUnstable bool `json:"unstable,omitempty"`
	// IsInStack says that it is a layer of a stack that the forge manages, and so needs a linear history and another command.
	IsInStack bool `json:"in_stack,omitempty"`

	IsIntoDefault bool  `json:"into_default,omitempty"` // its base is not known to differ from the default branch
	Below         Below `json:"below,omitzero"`         // the poller sets it

	MayMerge Permission `json:"may_merge,omitempty"`
	InParent bool       `json:"in_parent,omitempty"` // it is not in the branch's own repository, but in a fork's parent
	// LoginOmitsPort says that the server has a port, and that the forge's tool knows it by its name alone.
	LoginOmitsPort bool `json:"login_omits_port,omitempty"`
}

// Below is the pull request on which another one is stacked. The zero value means that there is none.
type Below struct {
	Pull     int    `json:"pull,omitempty"`
	Into     string `json:"into,omitempty"`   // its own base
	IsClosed bool   `json:"closed,omitempty"` // with or without a merge
	IsMerged bool   `json:"merged,omitempty"`
	IsUnread bool   `json:"unread,omitempty"` // the base could not be read, so there may be one
}

// IsOpen reports whether there is such a pull request, and it is open.
func (b Below) IsOpen() bool { return b.Pull != 0 && !b.IsClosed }

// Review is an approval, or a request for changes.
type Review struct {
	By       string `json:"by"`
	Approves bool   `json:"approves,omitempty"`
	Commit   string `json:"commit,omitempty"` // the commit that it is about; empty if the forge does not say
	At       int64  `json:"at,omitempty"`     // Unix second; 0 if the forge does not say
}

// Obstacle is what keeps the forge from merging a pull request that has no conflict.
type Obstacle string

// The values of Obstacle, which is empty if there is none.
const (
	Behind Obstacle = "behind" // the branch must first get the newest commits of its base
	Rules  Obstacle = "rules"  // a rule is not met, such as a required approval or check
)

// Permission says whether the user may do something.
type Permission string

// The values of Permission, which is empty if the forge does not say.
const (
	Allowed   Permission = "allowed"
	Forbidden Permission = "forbidden"
)
