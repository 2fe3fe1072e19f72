package pushes

import (
	"context"
	"maps"
	"slices"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/cmd/internal/session/git"
)

// QueryHead asks a branch's server which commit is at the head of the branch. It fetches nothing
// else.
type QueryHead func(context.Context, rules.Upstream) rules.Confirmation

// Confirm asks the servers about the candidates of the given sessions. A candidate is a push that
// counts only once its server has confirmed it, and Confirm then assigns it to the session
// (WATCH-3.6). The older a candidate is, the less often it is queried.
func (f *Finder) Confirm(ctx context.Context, in *app.Internal, query QueryHead, sessions ...*rules.Session) error {
	if !slices.ContainsFunc(sessions, func(s *rules.Session) bool { return len(s.Pushes.Candidates) > 0 }) {
		return nil
	}

	now, err := in.Now(ctx)
	if err != nil {
		return err
	}

	changes := map[*rules.Session]func(*rules.KnownSessions, *rules.Session, int64){}
	for _, s := range sessions {
		if resolved := f.resolveCandidates(ctx, query, s, now); len(resolved) > 0 {
			changes[s] = func(set *rules.KnownSessions, stored *rules.Session, _ int64) {
				for c, push := range resolved {
					set.ResolveCandidate(stored, c, push)
				}
			}
		}
	}
	return f.update(ctx, in, changes)
}

// resolveCandidates queries the servers about those of a session's candidates that are due. It
// returns the candidates that are now decided, each with its confirmed push or with nil.
func (f *Finder) resolveCandidates(ctx context.Context, query QueryHead, s *rules.Session, now int64) map[rules.Candidate]*rules.Push {
	maps.DeleteFunc(f.nextQuery, func(_ rules.Candidate, due int64) bool { return due <= now })
	resolved := map[rules.Candidate]*rules.Push{}
	for _, c := range s.Pushes.Candidates {
		if _, isEarly := f.nextQuery[c]; isEarly {
			continue
		}
		response := queryCandidate(ctx, f.sessions.Lookup, query, c)
		switch push, pending := response.Resolve(c, now); {
		case response.IsUnwatchedMirror(s, c):
			resolved[c] = nil
		case !pending:
			resolved[c] = push
		case response.Answered:
			f.nextQuery[c] = now + (now-c.At)/4
		}
	}
	return resolved
}

func queryCandidate(ctx context.Context, lookup searchpath.Lookup, query QueryHead, c rules.Candidate) rules.Confirmation {
	response := query(ctx, c.Upstream)
	if response.Head != "" && response.Head != c.Commit {
		ctx, cancel := context.WithTimeout(ctx, searchTimeout)
		defer cancel()
		response.KnownLocally = git.KnowsCommit(ctx, lookup, c.Worktree, c.Branch, response.Head)
	}
	return response
}
