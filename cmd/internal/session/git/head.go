package git

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/syspath"
)

// Head is the commit that a worktree has checked out, with the branches on servers that it belongs to.
// It has a Target, or a branch in PushedTo, or both.
type Head struct {
	Commit   string
	PushedTo []session.Upstream // where git has logged a push of it in the last 24 hours, the latest first
	Target   session.Upstream   // the branch that git push would write to; zero if there is none
}

// HeadOf returns the Head of the worktree that contains a folder.
func HeadOf(ctx context.Context, lookup searchpath.Lookup, folder string) (head Head, err error) {
	folder, _ = syspath.Abs(folder) // without a working folder, git fails
	if head.Commit, err = run(ctx, lookup, folder, "rev-parse", "--verify", "HEAD"); err != nil {
		return head, &domain.Error{Code: domain.NotFound, Text: "there is no commit in " + folder, Err: err, Remedy: "run this in the folder that you have pushed from"}
	}
	head.PushedTo = branchesWith(ctx, lookup, folder, head.Commit)
	if head.Target, err = UpstreamOf(ctx, lookup, folder); err != nil && len(head.PushedTo) == 0 {
		return head, &domain.Error{Code: domain.NotFound, Text: "the commit in " + folder + " is on no branch of a server", Err: errors.Unwrap(err), Remedy: "push it to a server first"}
	}
	return head, nil
}

// branchesWith returns the branches to which a commit was pushed in the last 24 hours, the latest first.
func branchesWith(ctx context.Context, lookup searchpath.Lookup, folder, commit string) (branches []session.Upstream) {
	remotes := Remotes{}
	for _, push := range recentPushes(HistoryOf(Worktree(folder)), time.Now().Add(-24*time.Hour)) {
		if push.Commit != commit {
			continue
		}
		if branch, _ := remotes.Upstream(ctx, lookup, folder, push); branch.Repo != "" { // after an error, the other pushes still count
			branches = append(branches, branch)
		}
	}
	return branches
}

// PushedFrom returns the branches that were pushed after since from the worktree of a folder. A
// push counts if that worktree has had the pushed commit checked out.
func PushedFrom(ctx context.Context, lookup searchpath.Lookup, folder string, since time.Time) (branches []session.Upstream) {
	folder, _ = syspath.Abs(folder) // without a working folder there are none
	history, remotes := HistoryOf(Worktree(folder)), Remotes{}
	for _, push := range recentPushes(history, since) {
		if !history.Sighting(push.Commit).Had {
			continue
		}
		if branch, _ := remotes.Upstream(ctx, lookup, folder, push); branch.Repo != "" { // after an error, the next call tries again
			branches = append(branches, branch)
		}
	}
	return branches
}

// recentPushes returns the pushes in the repository of a worktree, the newest first.
func recentPushes(history History, since time.Time) []Push {
	pushes := Repository(commonFolder(history.worktree)).Pushes(since, history.Branches)
	slices.SortFunc(pushes, func(a, b Push) int { return cmp.Compare(b.At.Earliest, a.At.Earliest) })
	return pushes
}

// Remotes caches the servers of one repository's remotes, so that git runs only once for each.
type Remotes map[string]session.Upstream

// Upstream returns the branch on a server that a push has written. It is zero for a local remote.
func (r Remotes) Upstream(ctx context.Context, lookup searchpath.Lookup, worktree string, push Push) (session.Upstream, error) {
	branch, known := r[push.Remote]
	if !known {
		var err error
		branch, err = upstreamOnRemote(ctx, lookup, worktree, push.Remote, "")
		if err != nil && !errors.Is(err, ErrNoServer) {
			return branch, errors.Unwrap(err)
		}
		r[push.Remote] = branch
	}
	if branch.Repo != "" {
		branch.Branch = push.Branch
	}
	return branch, nil
}
