package service

import (
	"context"
	"encoding/json"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/domain/verdict"
	"github.com/tundish-go/tundish/internal/session"
)

// BranchPrefix is the prefix of the names of the states that hold a BranchSummary.
const BranchPrefix = "watch/branch/"

// BranchSummary is the result of the last poll of a branch. Its texts are not escaped.
type BranchSummary struct {
	Checks    string   `json:"checks,omitempty"` // the state of Verdict
	Failed    []string `json:"failed,omitempty"` // the names of red checks
	Pull      int      `json:"pull,omitempty"`
	PullURL   string   `json:"pull_url,omitempty"`
	PullState string   `json:"pull_state,omitempty"` // open, conflict, merged or closed

	// These are empty if an earlier release has stored the summary.
	Verdict verdict.Verdict `json:"verdict,omitzero"`
	Head    string          `json:"head,omitempty"`  // the commit of Verdict; empty if the server lacks the branch
	Since   int64           `json:"since,omitempty"` // the Unix second at which Head or Checks last changed
	Woke    bool            `json:"woke,omitempty"`  // a failure of Head was published as mail that wakes an agent
	// GetsNoChecks is set once a poll of a pushed branch has found no result of any check, although the
	// time in which checks start was over. That is usual in a repository without checks.
	GetsNoChecks bool `json:"no_checks,omitempty"`

	// Polled is false if no poller has stored the branch yet.
	Polled bool `json:"-"`
}

// isFromEarlierRelease reports whether the poller of an earlier release has stored the summary.
func (b BranchSummary) isFromEarlierRelease() bool { return b.Polled && b.Since == 0 }

// IsOver reports whether the work on the branch has ended: its pull request is merged or closed, or
// the server does not have the branch.
func (b BranchSummary) IsOver() bool {
	isAbsent := b.Head == "" && b.Since != 0
	return isAbsent || b.PullState == "merged" || b.PullState == "closed"
}

// IsRed reports whether a check has failed on a branch that is still in use.
func (b BranchSummary) IsRed() bool { return b.Checks == string(verdict.Failed) && !b.IsOver() }

// FailsOnlyAsBase reports whether every failed check also fails on the base branch.
func (b BranchSummary) FailsOnlyAsBase() bool {
	return len(b.Verdict.FailedOnBase) > 0 && len(b.Verdict.Failed) == 0
}

// FailedText returns the names of the first three failed checks as one line.
func (b BranchSummary) FailedText() string {
	const maxNames, maxNameBytes = 3, 60
	var names []string
	for _, name := range b.Failed[:min(len(b.Failed), maxNames)] {
		names = append(names, OneLine(name, maxNameBytes))
	}
	if len(b.Failed) > maxNames {
		names = append(names, "…")
	}
	return strings.Join(names, ", ")
}

// BranchKey returns the string that identifies a branch in the names of states. Hosts and
// repositories are case-insensitive, so it has them in lower case.
func BranchKey(u session.Upstream) string {
	return domain.Escape(strings.ToLower(u.Host+"/"+u.Repo) + " " + u.Branch)
}

// Branch returns the summary of a branch. It is empty if the branch has never been polled.
func (s *Service) Branch(ctx context.Context, u session.Upstream) (BranchSummary, error) {
	return findSummary(ctx, s.Inbox, s.Sessions.Records.Resolve(u))
}

// findSummary returns the summary of a branch whose host may be an ssh alias. The poller stores it
// under the host's real name (WATCH-3.8).
func findSummary(ctx context.Context, in *app.Inbox, u session.Upstream) (BranchSummary, error) {
	if server := u.Server(); server != "" {
		u.Host = server
		return readSummary(ctx, in, u)
	}
	summary, err := readSummary(ctx, in, u)
	if err != nil || summary.Polled {
		return summary, err
	}

	// The poller of an earlier release records no hosts, so u.Host may still be an alias of github.com.
	// A later poller would have recorded such an alias, so its summary is about another repository.
	u.Host = rules.PublicGitHub
	summary, err = readSummary(ctx, in, u)
	if !summary.isFromEarlierRelease() {
		return BranchSummary{}, err
	}
	return summary, err
}

// readSummary returns the summary that is stored under exactly this host.
func readSummary(ctx context.Context, in *app.Inbox, u session.Upstream) (summary BranchSummary, err error) {
	state, err := in.State(ctx, BranchPrefix+BranchKey(u))
	_ = json.Unmarshal(state.Data, &summary) // the poller replaces what it cannot read
	summary.Polled = state.Version != 0

	// A sandboxed command could forge the stored summary, so replace a link that leads to another
	// host (WATCH-11).
	host := "https://" + strings.ToLower(u.Host) + "/"
	if summary.Pull != 0 && !strings.HasPrefix(summary.PullURL, host) {
		summary.PullURL = host + u.Repo + "/pull/" + strconv.Itoa(summary.Pull)
	}
	return summary, err
}

// WatchedBranch is a branch with its responsible session and the result of its last poll.
type WatchedBranch struct {
	rules.Assignment
	BranchSummary
}

// predatesPush reports whether the summary has not changed since before the session's last push,
// and is not about its commit. Usually the branch has not been polled since. It is false if the
// summary is about a newer commit that somebody else has pushed.
func (b WatchedBranch) predatesPush() bool {
	commit, pushedAt := b.LastPush()
	return commit != "" && commit != b.Head && b.Since < pushedAt
}

// hasFinalResult reports whether the summary is no older than the session's last push, and shows
// that no check is running or has yet to start.
func (b WatchedBranch) hasFinalResult() bool {
	isRunning := b.Checks == string(verdict.Pending) || len(b.Verdict.Running) > 0
	hasNoResult := b.Checks == string(verdict.None) || b.Verdict.State == verdict.Incomplete && !b.Verdict.HasResult()
	mayPrecedeChecks := hasNoResult && !b.GetsNoChecks
	return b.Polled && !isRunning && !mayPrecedeChecks && !b.predatesPush()
}

// Branches returns the branches that tundish watch polls for this user's sessions (SEE-1.7).
func (s *Service) Branches(ctx context.Context) ([]WatchedBranch, error) {
	return s.summaries.read(ctx, s.Inbox, s.Sessions, s.options.Now())
}

// summaryCache holds the summaries that were read since the inbox last changed, so that an idle
// notifier or page need not read them again. It is safe for concurrent use.
type summaryCache struct {
	mu       sync.Mutex
	version  any // the inbox's version before the first cached summary was read
	byBranch map[session.Upstream]BranchSummary
}

// read returns the branches that are assigned to sessions, with their summaries.
func (c *summaryCache) read(ctx context.Context, in *app.Inbox, sessions *session.Registry, now time.Time) ([]WatchedBranch, error) {
	assignments := sessions.Assignments(now)
	if len(assignments) == 0 {
		return nil, nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	version, err := in.Version(ctx)
	if err != nil {
		return nil, err
	}
	if version == nil || version != c.version {
		c.version, c.byBranch = version, map[session.Upstream]BranchSummary{}
	}

	var branches []WatchedBranch
	for _, assignment := range assignments {
		summary, cached := c.byBranch[assignment.Upstream]
		if !cached {
			if summary, err = findSummary(ctx, in, assignment.Upstream); err != nil {
				return nil, err
			}
			c.byBranch[assignment.Upstream] = summary
		}
		branches = append(branches, WatchedBranch{assignment, summary})
	}
	return branches, nil
}
