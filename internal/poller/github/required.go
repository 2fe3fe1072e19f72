package github

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/domain/forge"
)

// rule is one rule of a ruleset. The type that go-github has for a list of rules cannot be decoded
// page by page.
type rule struct {
	Parameters struct {
		Checks []struct{ Context string } `json:"required_status_checks"`
	}
}

func requiredChecksOf(r *rule) (names []string, valid bool) {
	for _, check := range r.Parameters.Checks {
		names = append(names, check.Context)
	}
	return names, true
}

// findUnreported finds the checks that an open pull request requires for its merge, but that have
// not reported a status. GitHub lists nothing for a workflow that a path filter has excluded, so
// such a commit would otherwise look green (WATCH-13.2).
func (s *branchPoll) findUnreported(ctx context.Context) error {
	stillRuns := slices.ContainsFunc(s.look.Checks, func(c forge.Check) bool {
		return c.Result == forge.Undecided && !c.Stopped && !c.Unprompted
	})
	if s.look.Head == "" || stillRuns {
		return nil
	}
	for _, t := range s.targets {
		required, err := s.requiredChecks(ctx, t)
		if err != nil {
			return err
		}
		s.look.Details.Unreported = append(s.look.Details.Unreported, slices.DeleteFunc(slices.Clone(required), s.hasReported)...)
	}
	slices.Sort(s.look.Details.Unreported)
	s.look.Details.Unreported = slices.Compact(s.look.Details.Unreported)
	return nil
}

// requiredChecks returns the names of the checks that a branch's protection or its rulesets
// require. It fetches them once per round. A private repository on the free plan can have neither,
// and refuses the request for rulesets.
func (s *branchPoll) requiredChecks(ctx context.Context, t targetBranch) ([]string, error) {
	required, isKnown := s.required[t]
	if isKnown {
		return required, nil
	}
	err := s.unlessRefused("protection of "+t.repo+" "+t.branch, func() error {
		facts, err := s.fetchTarget(ctx, t)
		required = facts.Required
		return err
	})
	if err != nil {
		return nil, err
	}
	err = s.unlessRefused("rules of "+t.repo+" "+t.branch, func() error {
		lists, err := list(ctx, s.sharedCache(), repoPath(t.repo, "/rules/branches/%s", escapePath(t.branch)), plainList, requiredChecksOf)
		required = append(required, slices.Concat(lists...)...)
		return err
	})
	if err == nil {
		s.required[t] = required
	}
	return required, err
}

// unlessRefused calls ask, unless GitHub has refused the request named key within the last hour.
// Each refusal counts against the rate limit. A refusal is not returned as an error.
func (s *branchPoll) unlessRefused(key string, ask func() error) error {
	if s.isRecent(s.memory.Pages[key].Asked, rareCheckInterval) {
		return nil
	}
	err := ask()
	if err != nil && ignoreUnavailable(err) == nil {
		s.memory.Pages[key] = page{Asked: s.look.Time, Facts: json.RawMessage("null")}
	}
	return ignoreUnavailable(err)
}

// hasReported reports whether the head has a check with the given name. Rules name a job without
// its workflow.
func (s *branchPoll) hasReported(name string) bool {
	return s.checkRunNames[name] || slices.ContainsFunc(s.look.Checks, func(c forge.Check) bool {
		if _, job, isJob := strings.Cut(c.Key, " "); isJob {
			return job == name
		}
		return c.Name == name && !strings.HasPrefix(c.Group, workflowGroup)
	})
}
