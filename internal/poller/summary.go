package poller

import (
	"slices"

	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/internal/service"
)

// summarize returns what a person sees of a look.
func summarize(look forge.Look) (s service.BranchSummary) {
	found := map[forge.Result]bool{}
	for _, c := range look.Checks {
		if found[c.Result] = true; c.Result == forge.Red && !slices.Contains(s.Failed, c.Name) {
			s.Failed = append(s.Failed, c.Name)
		}
	}
	switch {
	case found[forge.Red]:
		s.Checks = "failed"
	case found[forge.Undecided]:
		s.Checks = "pending"
	case found[forge.Green]:
		s.Checks = "passed"
	}
	for _, p := range look.Pulls {
		switch {
		case !p.Closed:
			s.Pull, s.PullURL, s.PullState = p.Number, p.URL, "open"
			if p.Mergeable == forge.Red {
				s.PullState = "conflict"
			}
			return s
		case look.Head != "" && p.Head != look.Head: // the branch has moved on
		case p.Merged:
			s.Pull, s.PullURL, s.PullState = p.Number, p.URL, "merged"
		default:
			s.Pull, s.PullURL, s.PullState = p.Number, p.URL, "closed"
		}
	}
	return s
}
