package poller

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/internal/builds"
	"github.com/tundish-go/tundish/internal/domain/polls"
	"github.com/tundish-go/tundish/internal/domain/verdict"
	"github.com/tundish-go/tundish/internal/session"
)

// longLivedRounds is for how many rounds a base such as dev is taken to be no part of a stack, without a request.
const longLivedRounds = 60

// baseCache holds what has been read about the bases of branches, so that twenty pull requests into one base cost
// no more requests than one. A base that cannot be read never fails the poll of a branch.
type baseCache struct {
	// These last for one round.
	passes map[baseCheck]bool
	heads  map[session.Upstream]*forge.Look // nil if it could not be read

	stacks map[string]stackedBase // by builds.BranchKey
}

type baseCheck struct {
	base  session.Upstream
	check verdict.CheckID
}

// stackedBase is the last poll of a branch on which others may be stacked.
type stackedBase struct {
	below      verdict.Below
	memory     []byte
	validUntil time.Time
}

// forRound returns the cache with which a round begins.
func (c baseCache) forRound(now time.Time) baseCache {
	stacks := maps.Collect(maps.All(c.stacks))
	maps.DeleteFunc(stacks, func(_ string, base stackedBase) bool { return now.Sub(base.validUntil).Abs() > time.Hour })
	return baseCache{passes: map[baseCheck]bool{}, heads: map[session.Upstream]*forge.Look{}, stacks: stacks}
}

// baseOf returns the branch that a pull request of the branch u goes into. Its name is empty for the zero
// pull request, which stands for the default branch.
func baseOf(u session.Upstream, pull forge.Pull) session.Upstream {
	u.Repo, u.Branch = cmp.Or(pull.Details.BaseRepo, u.Repo), pull.Base
	return u
}

// completeBase adds to a poll which pull request its own is stacked on, and lets it share the results of its
// base with the other polls of the round.
func (p *poller) completeBase(ctx context.Context, source builds.Forge, u session.Upstream, look *forge.Look) {
	if !look.Details.Lacks(verdict.OfPulls) { // it may be the base of a branch that comes before it in the next round
		own := p.bases.stacks[builds.BranchKey(u)]
		own.below, own.validUntil = polls.BelowOf(*look), p.Now().Add(p.Every*3/2)
		p.bases.stacks[builds.BranchKey(u)] = own
	}

	var pull forge.Pull
	if i := slices.IndexFunc(look.Pulls, func(pull forge.Pull) bool { return !pull.Closed }); i >= 0 {
		pull = look.Pulls[i]
	}
	base := baseOf(u, pull)
	if open := pull.Details.Open; open != nil && !open.IsIntoDefault {
		open.Below = p.readBelow(ctx, source, base)
	}

	if passes := look.Details.PassesOnBase; passes != nil {
		look.Details.PassesOnBase = func(id verdict.CheckID) bool {
			key := baseCheck{base, id}
			if _, isKnown := p.bases.passes[key]; !isKnown {
				p.bases.passes[key] = passes(id)
			}
			return p.bases.passes[key]
		}
	}
}

// readBelow returns the pull request of a base. It polls the base, unless this round or the last has done so.
func (p *poller) readBelow(ctx context.Context, source builds.Forge, base session.Upstream) verdict.Below {
	known := p.bases.stacks[builds.BranchKey(base)]
	switch {
	case polls.IsLongLived(forge.Look{Branch: base.Branch}): // by its name alone
		return verdict.Below{}
	case p.Now().Before(known.validUntil):
		return known.below
	}

	known.below, known.validUntil = verdict.Below{IsUnread: true}, p.Now().Add(p.Every/2)
	look, memory, err := source.Look(ctx, base.Repo, base.Branch, forge.State{}, known.memory)
	if err == nil && !look.Details.Lacks(verdict.OfPulls) {
		known.below, known.memory = polls.BelowOf(look), memory
	}
	if polls.IsLongLived(look) {
		known.below, known.validUntil = verdict.Below{}, p.Now().Add(longLivedRounds*p.Every)
	}
	p.bases.stacks[builds.BranchKey(base)] = known
	return known.below
}
