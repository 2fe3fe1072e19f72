package pushes

import (
	"context"
	"errors"
	"slices"

	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
)

// repository is a git repository in which a session has worked. It caches what one search has read.
type repository struct {
	git.Repository
	worktrees []string // the worktrees in which the session has worked, the latest first
	histories map[string]git.History
	remotes   git.Remotes
}

// repositoriesOf groups the worktrees in a session's work journal by repository. It omits worktrees
// that no longer exist. If the session has committed in such a worktree and has no other in that
// repository, the main worktree is used instead.
func repositoriesOf(work rules.Work) (all []*repository) {
	worktrees := work.Worktrees()
	visited := len(worktrees)
	for _, commit := range work.Commits {
		if !slices.Contains(worktrees, commit.Repository) {
			worktrees = append(worktrees, commit.Repository)
		}
	}

	for n, worktree := range worktrees {
		folder, ok := git.RepositoryOf(worktree)
		if !ok {
			continue
		}
		i := slices.IndexFunc(all, func(r *repository) bool { return r.Repository == folder })
		if isStandIn := n >= visited; isStandIn && i >= 0 {
			continue
		}

		if i < 0 {
			i, all = len(all), append(all, &repository{Repository: folder, histories: map[string]git.History{}, remotes: git.Remotes{}})
		}
		all[i].worktrees = append(all[i].worktrees, worktree)
	}
	return all
}

// worktreesOf returns those of the repository's worktrees in which one of the spans took place.
func (r *repository) worktreesOf(spans []rules.Span) []string {
	return slices.DeleteFunc(slices.Clone(r.worktrees), func(worktree string) bool {
		return !slices.ContainsFunc(spans, func(span rules.Span) bool { return span.Worktree == worktree })
	})
}

func (r *repository) history(worktree string) git.History {
	if _, read := r.histories[worktree]; !read {
		r.histories[worktree] = git.HistoryOf(worktree)
	}
	return r.histories[worktree]
}

// spellings returns the names of branches as the session's commands and worktrees have spelled them.
func (r *repository) spellings(s *rules.Session) (names []string) {
	for _, push := range s.Pushes.Branches {
		names = append(names, push.Branch)
	}
	for _, candidate := range s.Pushes.Candidates {
		names = append(names, candidate.Branch)
	}
	for _, worktree := range r.worktrees {
		names = append(names, r.history(worktree).Branches()...)
	}
	return names
}

// findPushes returns the pushes from git's logs that would change what the session s has recorded
// about its branches. The evidence that s made a push comes from work, which says when and where s
// has worked. named lists the branches that s has just told git to push.
func (r *repository) findPushes(ctx context.Context, lookup searchpath.Lookup, s *rules.Session, work rules.Work, pushes []git.Push, named []string) (foundPushes []rules.FoundPush, err error) {
	for _, push := range pushes {
		evidence, from := r.weigh(work, push)
		if evidence != (rules.Evidence{}) && !slices.Contains(named, push.Branch) && r.belongsElsewhere(push) {
			evidence = rules.Evidence{}
		}
		if evidence == (rules.Evidence{}) {
			evidence = r.branchEvidence(work, push)
		}
		if s.KnowsPush(push.Branch, push.Commit, push.At, evidence) {
			continue
		}

		foundPush, err := r.locate(ctx, lookup, from, push, evidence)
		if err != nil {
			return foundPushes, err
		}
		foundPush.Logged = true
		if foundPush.Repo != "" {
			foundPushes = append(foundPushes, foundPush)
		}
	}
	return foundPushes, nil
}

// branchEvidence returns the evidence that comes from the session's commits on a pushed branch. The
// journal has those that a hook has seen, and git's logs may have others, such as those of a script.
func (r *repository) branchEvidence(work rules.Work, push git.Push) rules.Evidence {
	work.Commits = slices.Clone(work.Commits)
	for _, worktree := range r.worktrees {
		if commit, ok := r.history(worktree).LastCommitOn(push.Branch, work); ok {
			work.AddCommit(commit)
		}
	}
	return work.BranchEvidence(git.MainWorktree(r.worktrees[0]), push.Branch, push.Commit, push.At)
}

// belongsElsewhere reports whether a push seems to come from a worktree in which the session has
// not worked. That is so if its branch is checked out only in such a worktree, and the session's
// worktrees have never had its commit checked out. Timing alone must not assign such a push to the
// session.
func (r *repository) belongsElsewhere(push git.Push) bool {
	isOwn := slices.ContainsFunc(r.worktrees, func(worktree string) bool {
		return r.history(worktree).Sighting(push.Commit).Had || git.CheckedOut(worktree) == push.Branch
	})
	return !isOwn && slices.Contains(r.CheckedOut(), push.Branch)
}

// weigh returns the evidence that the session whose journal is work has made a push, and the
// worktree from which the push most likely came.
func (r *repository) weigh(work rules.Work, push git.Push) (_ rules.Evidence, from string) {
	sightings := map[string]rules.Sighting{}
	from = r.worktrees[0]
	for _, worktree := range slices.Backward(r.worktrees) {
		sightings[worktree] = r.history(worktree).Sighting(push.Commit)
		if sightings[worktree].Had {
			from = worktree
		}
	}
	return work.EvidenceFor(push.At, sightings), from
}

// locate runs git to find the server of a push. The result has no Repo if the remote is not on a
// server.
func (r *repository) locate(ctx context.Context, lookup searchpath.Lookup, worktree string, push git.Push, evidence rules.Evidence) (foundPush rules.FoundPush, err error) {
	foundPush.Worktree = worktree
	foundPush.Push = rules.Push{Commit: push.Commit, Evidence: evidence, LoggedAt: push.At.Latest}
	foundPush.Upstream, err = r.remotes.Upstream(ctx, lookup, worktree, push)
	return foundPush, err
}

// maxUnlogged limits how many push commands of one call findUnlogged examines, because it runs git
// for each.
const maxUnlogged = 4

// findUnlogged returns the pushes of a call that git would not have logged. It assumes that the
// call ran in the last worktree that it names, or else in the agent's current one.
func findUnlogged(ctx context.Context, lookup searchpath.Lookup, work rules.Work, call Call, during rules.Moment) (foundPushes []rules.FoundPush, err error) {
	worktree := call.Spans[len(call.Spans)-1].Worktree
	repositories := repositoriesOf(work)
	i := slices.IndexFunc(repositories, func(r *repository) bool { return slices.Contains(r.worktrees, worktree) })
	if i < 0 {
		return nil, nil
	}

	for _, operands := range call.Pushes[max(0, len(call.Pushes)-maxUnlogged):] {
		pushes, failed := git.Unlogged(ctx, lookup, worktree, operands)
		err = errors.Join(err, failed)
		for _, push := range pushes {
			push.At = during
			evidence, _ := repositories[i].weigh(work, push)
			foundPush, failed := repositories[i].locate(ctx, lookup, worktree, push, evidence)
			err = errors.Join(err, failed)
			if foundPush.Repo != "" {
				foundPushes = append(foundPushes, foundPush)
			}
		}
	}
	return foundPushes, err
}
