package poller

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/polls"
	"github.com/tundish-go/tundish/cmd/internal/lib/awake"
	"github.com/tundish-go/tundish/cmd/internal/session"
)

// sleepHold keeps the machine awake.
type sleepHold struct {
	awake.Hold
	// roundsLeft is for how many more rounds it lasts if nothing is awaited. They bridge the time from a
	// result to the first hook of the agent that it wakes.
	roundsLeft int
}

// keepAwake holds off idle sleep while the sessions await something, and returns the problems of that
// (WATCH-16). It is called after each round.
func (p *poller) keepAwake(ctx context.Context) (problems []string) {
	program := awake.Program(p.Getenv)
	switch {
	case program == "" || p.KeepAwake == 0:
		p.hold.roundsLeft = 0
	case p.awaited(ctx).KeepsAwake(p.Now().Unix(), int64(p.KeepAwake.Seconds())):
		p.hold.roundsLeft = 2
	case p.hold.roundsLeft > 0:
		p.hold.roundsLeft--
	}
	if p.hold.roundsLeft == 0 {
		p.hold.Release()
	} else if err := p.hold.Keep(ctx, p.Lookup, program, p.KeepAwake); err != nil {
		return []string{"this machine may go to sleep while agents wait: " + err.Error()}
	}
	return nil
}

// awaited returns what the open sessions wait for. It leaves out what cannot be read, because the round
// reports the errors of the database.
func (p *poller) awaited(ctx context.Context) (all polls.Awaited) {
	now := p.Now()
	add := func(branch session.Upstream, commit string, since int64) {
		if now.Sub(time.Unix(since, 0)) < p.KeepAwake { // spares reading the summaries of old pushes
			summary, _ := p.Builds.Branch(ctx, branch)
			all.Commits = append(all.Commits, polls.AwaitedCommit{Commit: commit, Since: since, Branch: summary})
		}
	}

	for _, s := range p.sessions.Living() {
		if !s.Polled() {
			continue
		}
		for _, push := range s.Pushes.Branches {
			add(push.Upstream, push.Commit, push.At)
		}
		if at, isAtWork := p.sessions.LastHookAtWork(s); isAtWork {
			all.LastHooks = append(all.LastHooks, at.Unix())
		}
	}

	requests, _ := p.loadRequests(ctx)
	for _, r := range requests {
		if r.AnswerKey == "" {
			add(r.upstream, r.Commit, r.AskedAt)
		}
	}

	if overview, err := p.inbox.FilteredOverview(ctx); err == nil {
		all.WakeUps = p.sessions.DueWakeUps(ctx, overview, now)
	}
	return all
}
