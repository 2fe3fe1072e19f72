package pushes

import (
	"context"
	"slices"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/session/git"
)

// AskServer asks for the head of a branch, and for nothing else.
type AskServer func(context.Context, rules.Upstream) rules.Confirmation

// Confirm asks the servers about the candidates of some sessions, and turns those that were really
// pushed into pushes (WATCH-3.6). The older a candidate gets, the less often it asks.
func (f *Finder) Confirm(ctx context.Context, in *app.Inbox, ask AskServer, sessions ...*rules.Session) error {
	if !slices.ContainsFunc(sessions, func(s *rules.Session) bool { return len(s.Pushes.Candidates) > 0 }) {
		return nil
	}
	now, err := in.Now(ctx)
	if err != nil {
		return err
	}
	nextAsk := map[rules.Candidate]int64{}
	changes := map[*rules.Session]func(*rules.Desk, *rules.Session, int64){}
	for _, s := range sessions {
		resolved := map[rules.Candidate]*rules.Push{}
		for _, c := range s.Pushes.Candidates {
			if nextAsk[c] = f.nextAsk[c]; now < nextAsk[c] {
				continue
			}
			answer := askAbout(ctx, ask, c)
			if push, pending := answer.Confirms(c, now); !pending {
				resolved[c] = push
			} else if answer.Answered {
				nextAsk[c] = now + (now-c.At)/4
			}
		}
		if len(resolved) > 0 {
			changes[s] = func(desk *rules.Desk, stored *rules.Session, _ int64) {
				for c, push := range resolved {
					desk.Resolved(stored, c, push)
				}
			}
		}
	}
	f.nextAsk = nextAsk
	return f.update(ctx, in, changes)
}

func askAbout(ctx context.Context, ask AskServer, c rules.Candidate) rules.Confirmation {
	answer := ask(ctx, c.Upstream)
	if answer.Head != "" && answer.Head != c.Commit {
		ctx, cancel := context.WithTimeout(ctx, lookTime)
		defer cancel()
		answer.NamedThere = git.Names(ctx, c.Worktree, c.Branch, answer.Head)
	}
	return answer
}
