// Package forge decides which changes of a branch on a forge, such as GitHub, become mail.
// [Next] compares a [Look] with the [State] that the last one left. Times are Unix seconds.
package forge

import "github.com/tundish-go/tundish/internal/domain/verdict"

// Look is a branch as the forge shows it at one moment.
type Look struct {
	Repo, Branch string
	Time         int64
	User         string // the login that looks; empty if it is unknown
	Default      bool   // this is the repository's default branch
	Head         string // the commit; empty if the forge has no such branch
	URL          string // of Head
	Pusher       string // of Head; empty if it is unknown
	Checks       []Check
	Pulls        []Pull
	// Details is what tundish's own poller knows besides. Other programs leave it empty, as its type
	// may change.
	Details verdict.Details `json:"-"`
}

// Result is the outcome of a check, or of a trial merge.
type Result uint8

// The results.
const (
	Undecided Result = iota // running, waiting, cancelled or unknown
	Skipped
	Green
	Red
)

// Check is the newest attempt of a run, job, check or status of the head commit.
type Check struct {
	// Group and Key are the same for all attempts and commits. A group is listed as a whole,
	// like the jobs of a workflow, and Key is unique within it.
	Group, Key string
	Attempt    string // differs between attempts
	Copied     bool   // the result was carried over from an earlier attempt
	Unprompted bool   // started by something other than a push, such as a schedule
	Result     Result
	TimedOut   bool
	// Stopped says that it is Undecided, and does not go on by itself: it was cancelled, or is Held.
	// Only tundish's own poller needs it. It stays because it was released.
	Stopped bool
	// Held says that it waits for a person's approval. Only tundish's own poller needs it. It stays
	// because it was released.
	Held bool

	Name, Step string // for the reader; Step is the one that failed
	URL        string
	Command    string // prints the whole log
	// Cause returns about limit bytes that explain a red result, or none. It may be nil, and
	// is called only for a failure that is news, at most twice unless [Look.Details] is set.
	Cause func(limit int) string
}

func (c Check) id() string { return c.Group + "\n" + c.Key }

func (c Check) detailsID() verdict.CheckID { return verdict.CheckID{Group: c.Group, Key: c.Key} }

// Pull is a pull request from the branch.
type Pull struct {
	ID             int64
	Number         int
	URL            string
	Head, Base     string // its commit, and the branch that it goes into
	Closed, Merged bool
	Mergeable      Result
	// These are oldest first. They are needed only if [State.Follows] reports true.
	Reviews, LineComments, Comments []Remark
	// Dequeued is when the merge queue itself took the pull request out. It is 0 before that,
	// and once the pull request is queued again. The first look does not need it.
	// Only tundish's own poller needs this field. It stays because it was released.
	Dequeued int64
	// QueueChecks returns the checks of its last try in the merge queue. It may be nil, and is
	// called only for a removal that is news.
	// Only tundish's own poller needs this field. It stays because it was released.
	QueueChecks func() []Check
}

// Remark is a review or a comment.
type Remark struct {
	ID     string // unique within the pull request
	Author string // empty for a deleted account
	Member bool   // the author is an owner, member or collaborator
	Time   int64
	URL    string
	Body   string
	// Command prints all of it; for a review, also its comments on lines. Only tundish's own poller
	// needs it. It stays because it was released.
	Command string
	Verdict string // of a review, such as "approved"; empty if it only comments
	Pending bool   // a review that is not submitted yet
	Review  string // the ID of a line comment's review, if it has one
	Place   string // a line comment's file and line
	Reply   bool   // a line comment that continues a thread
}

// Mail is the payload of an item.
type Mail struct {
	Kind   string   `json:"kind"`
	Repo   string   `json:"repo"`
	Branch string   `json:"branch"`
	SHA    string   `json:"sha"`
	URL    string   `json:"url"`
	Wake   bool     `json:"wake"`
	Text   string   `json:"text"`
	Jobs   []string `json:"jobs,omitempty"`
	Pull   int      `json:"pull,omitempty"`
	Author string   `json:"author,omitempty"`
	// Finished is set in mail of the kind "closed" if the work on the branch is over: no other pull
	// request is open, and the branch was deleted or its head was merged.
	Finished bool `json:"finished,omitempty"`
}
