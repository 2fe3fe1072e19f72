// Package ci decides when a session that has asked for the result of a commit's checks gets
// its answer, and what that says (WATCH-10). Times are Unix seconds.
package ci

import (
	"encoding/json"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/domain/verdict"
)

// Lifetime is how long a request lasts after its last change.
const Lifetime = 7 * 24 * time.Hour

// Branch is a branch on a server, as a session knows it.
type Branch struct{ Host, Repo, Branch string }

// Request is stored where any sandbox can write. So its branch only selects among those that are
// watched anyway.
//
// It is open until it has its closing answer. After that it is kept, to withdraw the answer once
// that is outdated, and to open again for a rerun or the session's next push.
type Request struct {
	Branch Branch `json:"branch"`
	Commit string `json:"commit"`
	Asked  int64  `json:"asked"`

	Fingerprint string `json:"signs,omitempty"` // of what the last look found
	Since       int64  `json:"since,omitempty"` // when a look first found that

	// The poller of an earlier release drops the fields below.

	Unpushed bool `json:"unpushed,omitempty"` // git had logged no push of Commit when the session asked

	Started   int64         `json:"started,omitempty"`    // the first look for Commit
	LastState verdict.State `json:"last_state,omitempty"` // of Commit, when it was last the head
	Merge     Merge         `json:"merge,omitzero"`       // of Commit, once a look has shown one

	OutageReported  bool `json:"knows_outage,omitempty"`  // the session was told that the forge is unreachable
	OverdueReported bool `json:"knows_overdue,omitempty"` // and that the checks take long

	AnswerKey string `json:"told,omitempty"` // the gist of the closing answer; empty while the request is open
	Done      bool   `json:"done,omitempty"` // that answer has left nothing to wait for
	Sent      Sent   `json:"sent,omitzero"`
}

// Merge is a pull request that has merged a commit. The zero value means none.
type Merge struct {
	Pull int    `json:"pull"`
	Into string `json:"into"`
}

// Sent is the item with the last answer to a request. The zero value means none.
type Sent struct {
	Item      int64 `json:"item"`
	InMailbox bool  `json:"in_mailbox,omitempty"` // and not among the branch's news
}

// answeredRequest is the stored form of a request that is not open. The poller of an earlier release
// finds no branch in it, and so gives no second answer.
type answeredRequest struct {
	Request *Request `json:"answered"`
}

// Encode returns the request as it is stored.
func (r Request) Encode() []byte {
	if r.AnswerKey == "" {
		return []byte(domain.JSON(r))
	}
	return []byte(domain.JSON(answeredRequest{&r}))
}

// Decode reads a stored request, and reports whether it is valid JSON.
func Decode(data []byte) (r Request, ok bool) {
	ok = json.Unmarshal(data, &r) == nil && json.Unmarshal(data, &answeredRequest{&r}) == nil
	return r, ok
}

// Restore returns a request with the progress that the poller of an earlier release has dropped
// from it. last is what this process has last made of it.
func (r Request) Restore(last Request) Request {
	isFromEarlierRelease := r.Fingerprint != "" && r.Started == 0 && r.Sent.Item == 0
	if isFromEarlierRelease && last.AnswerKey == "" && last.Asked == r.Asked && last.Commit == r.Commit {
		return last
	}
	return r
}
