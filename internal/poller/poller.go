// Package poller asks forges about branches, and publishes what has changed. domain/forge
// decides what that is. A folder for each kind of forge asks the questions.
package poller

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/ci"
	"github.com/tundish-go/tundish/internal/lib/trouble"
	"github.com/tundish-go/tundish/internal/netprogram"
	"github.com/tundish-go/tundish/internal/poller/github"
	"github.com/tundish-go/tundish/internal/service"
	"github.com/tundish-go/tundish/internal/session"
)

const (
	mailQueue = inbox.WatchQueue
	// maxSkippedRounds is the most rounds that a branch is left out after failed looks.
	maxSkippedRounds = 4
)

// source is a host as one user sees it. What it needs to remember, such as ETags and
// announced waits, it hands over as JSON: for the host, and for each branch.
type source interface {
	// BeginRound starts a round with what Memory returned before, maybe in another process.
	BeginRound(memory []byte)
	Memory() []byte
	// Look returns an error with code Denied if access is refused, and Busy at a rate limit.
	// Even then, the look has its names, time and address.
	Look(ctx context.Context, repo, branch string, old forge.State, memory []byte) (forge.Look, []byte, error)
	// Head returns the commit at the head of a branch, or "" if there is none.
	Head(ctx context.Context, repo, branch string) (string, error)
	// HasMoved reports whether a look's branch is known to have another head by now.
	HasMoved(ctx context.Context, look forge.Look, memory []byte) bool
	// HasSpareRequests reports whether the rate limit leaves room for polls that can wait.
	HasSpareRequests() bool
}

type poller struct {
	netprogram.PollerDeps
	netprogram.PollerSettings
	githubOptions github.Options
	sources       map[string]source
	backoffs      map[session.Upstream]backoff
	sshAliases    map[string]string
	roundFacts    map[string]ci.Facts   // in this round, by service.WatchName
	lastRequests  map[string]ci.Request // as the last round has left them, by the names of their states
	lastProblems  []string              // the problems of the last round

	summaries map[string]service.BranchSummary   // of the polls that have worked in this round, by service.WatchName
	schedules map[string]*hostSchedule           // by host
	verdicts  map[session.Upstream]commitVerdict // of this process's last poll
}

// backoff slows down the looks at a branch that keep failing.
type backoff struct {
	err                    error
	failures, roundsToSkip int
}

// Watch publishes the changes of branches until ctx ends (WATCH-2).
func Watch(ctx context.Context, deps netprogram.PollerDeps) error { return newPoller(deps).run(ctx) }

func newPoller(deps netprogram.PollerDeps) *poller {
	return &poller{
		PollerDeps: deps, PollerSettings: deps.Settings(),
		roundFacts: map[string]ci.Facts{}, summaries: map[string]service.BranchSummary{},
		sources: map[string]source{}, backoffs: map[session.Upstream]backoff{}, sshAliases: map[string]string{},
		schedules: map[string]*hostSchedule{}, verdicts: map[session.Upstream]commitVerdict{},
		githubOptions: github.Options{Version: deps.Version, Getenv: deps.Getenv, Now: deps.Now, Note: deps.Note},
	}
}

func (p *poller) run(ctx context.Context) error {
	tick := time.NewTicker(p.Every)
	defer tick.Stop()
	for {
		problems, err := p.round(ctx)
		switch {
		case p.Once && ctx.Err() != nil:
			return context.Cause(ctx)
		case ctx.Err() != nil:
			return nil
		case err != nil && (p.Once || !trouble.Temporary(err)):
			return err
		case err != nil:
			problems = append(problems, err.Error())
		case p.Once && len(problems) > 0:
			last := len(problems) - 1
			p.noteNewProblems(problems[:last])
			return &domain.Error{Code: domain.IO, Text: problems[last]}
		case p.Once:
			return nil
		}
		p.noteNewProblems(problems)
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
			p.reloadSettings(tick)
		}
	}
}

func (p *poller) reloadSettings(tick *time.Ticker) {
	settings := p.Settings()
	if settings.Every != p.Every {
		tick.Reset(settings.Every)
	}
	p.PollerSettings = settings
}

// noteNewProblems tells each problem once, for as long as it lasts.
func (p *poller) noteNewProblems(problems []string) {
	for _, problem := range problems {
		if !slices.Contains(p.lastProblems, problem) {
			p.Note("%s", problem)
		}
	}
	p.lastProblems = problems
}

// round polls the branches whose turn it is. It returns why some could not be seen, or an error of the
// database.
func (p *poller) round(ctx context.Context) (problems []string, err error) {
	if p.FindPushes != nil {
		p.FindPushes(ctx, p.confirmPush)
	}
	all := p.Branches(ctx)
	defer p.RoundEnded(ctx, all)
	defer p.reviewClosedPushes(ctx)
	p.roundFacts, p.summaries = map[string]ci.Facts{}, map[string]service.BranchSummary{}
	hosts, unwatched := p.groupByHost(ctx, all)
	switch {
	case len(hosts)+len(unwatched) == 0:
		return []string{"there is no branch to watch: neither this folder nor an open session is on a branch with a remote; name one with --repo and --branch"}, p.answerRequests(ctx)
	case len(hosts) > 0 && p.Once: // a session on another forge is no failure
		p.noteNewProblems(unwatched)
	default:
		problems = unwatched
	}
	for _, branches := range hosts {
		if err = p.pollHost(ctx, branches); err != nil {
			break
		}
		for _, u := range branches {
			if s, failed := p.backoffs[u]; failed {
				problems = append(problems, s.err.Error())
			}
		}
	}
	if err == nil {
		err = p.answerRequests(ctx)
	}
	slices.Sort(problems)
	return slices.Compact(problems), err
}

func (p *poller) pollHost(ctx context.Context, branches []session.Upstream) error {
	return p.withSource(ctx, branches[0].Host, func(src source) error {
		for u := range p.inPollOrder(ctx, src, branches) {
			if s := p.backoffs[u]; s.roundsToSkip > 0 {
				s.roundsToSkip--
				p.backoffs[u] = s
			} else if err := p.pollBranch(ctx, src, u); err != nil {
				return err
			}
		}
		return nil
	})
}

// withSource calls use with the source of a host, and then stores what the source must remember.
func (p *poller) withSource(ctx context.Context, host string, use func(source) error) error {
	if p.sources[host] == nil {
		client, err := github.New(host, p.Hosts[host], p.githubOptions)
		if err != nil {
			return err
		}
		p.sources[host] = client
	}
	src := p.sources[host]
	memory, err := load[json.RawMessage](ctx, p, "watch/host/"+host+" "+p.User)
	if err != nil {
		return err
	}
	src.BeginRound(memory.value)
	err = use(src)
	// An announced wait must reach the next process, also after a signal.
	ctx = context.WithoutCancel(ctx)
	for {
		storeErr := memory.commit(ctx, nil, nil, func([]int64) json.RawMessage { return src.Memory() })
		if !errors.Is(storeErr, app.ErrStateChanged) {
			return cmp.Or(err, storeErr)
		}
		if memory, storeErr = load[json.RawMessage](ctx, p, memory.stored.Name); storeErr != nil {
			return storeErr
		}
		src.BeginRound(memory.value)
	}
}
