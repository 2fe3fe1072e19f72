package pushes

import (
	"context"
	"slices"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/session/git"
)

// QueryHead asks a branch's server which commit is at the head of the branch. It fetches nothing
// else.
type QueryHead func(context.Context, rules.Upstream) rules.Confirmation

// Confirm asks the servers about the candidates of the given sessions. A candidate is a push that
// counts only once its server has confirmed it, and Confirm then assigns it to the session
// (WATCH-3.6). The older a candidate is, the less often it is queried.
func (f *Finder) Confirm(ctx context.Context, in *app.Inbox, query QueryHead, sessions ...*rules.Session) error {
	if !slices.ContainsFunc(sessions, func(s *rules.Session) bool { return len(s.Pushes.Candidates) > 0 }) {
		return nil
	}
	now, err := in.Now(ctx)
	if err != nil {
		return err
	}
	nextQuery := map[rules.Candidate]int64{}
	changes := map[*rules.Session]func(*rules.KnownSessions, *rules.Session, int64){}
	for _, s := range sessions {
		resolved := map[rules.Candidate]*rules.Push{}
		for _, c := range s.Pushes.Candidates {
			nextQuery[c] = f.nextQuery[c]
			if now < nextQuery[c] {
				continue
			}
			response := queryCandidate(ctx, query, c)
			if push, pending := response.Resolve(c, now); !pending {
				resolved[c] = push
			} else if response.Answered {
				nextQuery[c] = now + (now-c.At)/4
			}
		}
		if len(resolved) > 0 {
			changes[s] = func(set *rules.KnownSessions, stored *rules.Session, _ int64) {
				for c, push := range resolved {
					set.ResolveCandidate(stored, c, push)
				}
			}
		}
	}
	f.nextQuery = nextQuery
	return f.update(ctx, in, changes)
}

func queryCandidate(ctx context.Context, query QueryHead, c rules.Candidate) rules.Confirmation {
	response := query(ctx, c.Upstream)
	if response.Head != "" && response.Head != c.Commit {
		ctx, cancel := context.WithTimeout(ctx, searchTimeout)
		defer cancel()
		response.KnownLocally = git.KnowsCommit(ctx, c.Worktree, c.Branch, response.Head)
	}
	return response
}
