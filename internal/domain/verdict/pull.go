package verdict

// Pull holds what a forge says about an open pull request, beyond the fields of forge.Pull. An adapter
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
	// Requested names the people and teams whose review is requested and outstanding.
	Requested []string `json:"requested,omitempty"`

	Obstacle Obstacle   `json:"obstacle,omitempty"` // it counts only while forge.Pull.Mergeable is green
	MayMerge Permission `json:"may_merge,omitempty"`
	InParent bool       `json:"in_parent,omitempty"` // it is not in the branch's own repository, but in a fork's parent
	// LoginOmitsPort says that the server has a port, and that the forge's tool knows it by its name alone.
	LoginOmitsPort bool `json:"login_omits_port,omitempty"`
}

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
