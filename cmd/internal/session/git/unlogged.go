package git

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
)

// maxOperands bounds how often git runs for one push.
const maxOperands = 8

// Unlogged returns the pushes that git push with the given operands would make without writing a
// reflog entry. That happens in a shallow clone, with the reftable format, and in a push to a URL
// instead of a named remote. Unlogged cannot know whether the push has succeeded, or has run at
// all. The field At of the results is zero.
func Unlogged(ctx context.Context, lookup searchpath.Lookup, worktree string, operands []string) (pushes []Push, err error) {
	settings, err := readSettings(ctx, lookup, worktree)
	if err != nil {
		return nil, err
	}
	operands = operands[:min(len(operands), maxOperands)]
	remoteAt := slices.IndexFunc(operands, func(word string) bool {
		return len(settings["remote."+word+".url"]) > 0 || isAddress(word)
	})
	local := currentBranch(ctx, lookup, worktree)
	remote, branch := pushTarget(local, settings, func(string, string) bool { return false })
	refspecs := []string{"HEAD:" + branch}
	if remoteAt >= 0 {
		remote, refspecs = operands[remoteAt], operands[remoteAt+1:]
		if len(refspecs) == 0 {
			refspecs = []string{"HEAD"}
		}
	}

	keepsLogs := Fingerprint([]string{Repository(commonFolder(worktree)).path("logs")}) != ""
	for _, refspec := range refspecs {
		source, target := splitRefspec(refspec)
		if isHead(target) {
			target = local
		}
		writesBranch := isBranch(target) && !strings.HasPrefix(target, "refs/")
		isLogged := keepsLogs && tracks(settings["remote."+remote+".fetch"], target)
		if !writesBranch || isLogged {
			continue
		}
		commit, err := commitOf(ctx, lookup, worktree, source)
		if err != nil {
			return pushes, err
		}
		if commit != "" {
			pushes = append(pushes, Push{Remote: remote, Branch: target, Commit: commit})
		}
	}
	return pushes, nil
}

// isAddress reports whether a word is an address such as git@host:me/app, rather than a refspec
// such as HEAD:fix/login.
func isAddress(word string) bool {
	return repositoryName(word) != "" && !isHead(strings.Split(word, ":")[0])
}

// isHead reports whether a word means the current branch. A shell variable is assumed to do so.
func isHead(source string) bool {
	return source == "@" || strings.HasPrefix(source, "HEAD") || strings.HasPrefix(source, "$")
}

// tracks reports whether a remote's fetch refspecs give a branch a remote-tracking reference.
func tracks(refspecs []string, branch string) bool {
	return slices.ContainsFunc(refspecs, func(refspec string) bool {
		source, _ := splitRefspec(refspec)
		prefix, isPattern := strings.CutSuffix(source, "*")
		return source == branch || isPattern && strings.HasPrefix(branch, prefix)
	})
}

// currentBranch returns the branch of a worktree, or "" if HEAD is detached. Unlike CheckedOut, it
// also works with a reftable.
func currentBranch(ctx context.Context, lookup searchpath.Lookup, worktree string) string {
	if branch := CheckedOut(worktree); branch != "" {
		return branch
	}
	head, _ := run(ctx, lookup, worktree, "symbolic-ref", "HEAD") // with a reftable, the HEAD file names no branch
	return strings.TrimPrefix(head, heads)
}

// commitOf returns the commit of HEAD or of a local branch, or "" if there is none. It passes git
// only the plain name of a reference. An expression such as main~1 would make git read objects,
// which the callers of run must avoid.
func commitOf(ctx context.Context, lookup searchpath.Lookup, worktree, source string) (string, error) {
	reference := heads + source
	if isHead(source) {
		reference = "HEAD"
	} else if !isBranch(source) {
		return "", nil
	}
	commit, err := run(ctx, lookup, worktree, "rev-parse", "--verify", "--quiet", reference)
	if exited(err, 1) || err == nil && !isCommit(commit) {
		return "", nil
	}
	return commit, err
}

// KnowsCommit reports whether a commit is or was checked out in a worktree, or is the head of a local branch.
func KnowsCommit(ctx context.Context, lookup searchpath.Lookup, worktree, branch, commit string) bool {
	if HistoryOf(worktree).Sighting(commit).Had {
		return true
	}
	head, headErr := commitOf(ctx, lookup, worktree, "HEAD")
	tip, tipErr := commitOf(ctx, lookup, worktree, branch)
	if errors.Join(headErr, tipErr) != nil || commit == "" {
		return false
	}
	return commit == head || commit == tip
}
