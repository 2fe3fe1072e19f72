package poller

import (
	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/internal/domain/verdict"
	"github.com/tundish-go/tundish/internal/service"
)

// summarize returns what a person sees of a look.
func summarize(look forge.Look, v verdict.Verdict) service.BranchSummary {
	s := service.BranchSummary{Checks: string(v.State), Failed: v.AllFailed(), Verdict: v}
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
