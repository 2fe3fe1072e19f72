package poller

import (
	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/internal/domain/verdict"
	"github.com/tundish-go/tundish/internal/service"
)

// summarize returns the summary of a poll that status and the web page show. before is the summary
// of the previous poll. isPushed says that the poller knows of a push of the branch.
func summarize(before service.BranchSummary, look forge.Look, v verdict.Verdict, isPushed bool) service.BranchSummary {
	s := service.BranchSummary{Checks: string(v.State), Failed: v.AllFailed(), Verdict: v, Head: look.Head, Since: look.Time}
	if before.Since != 0 && before.Head == s.Head && before.Checks == s.Checks {
		s.Since = min(before.Since, s.Since) // the clock may have gone back
	}
	if isPushed || before.GetsNoChecks { // for a branch that nobody pushes, this is not worth a write
		isTooLateToStart := look.Time-s.Since >= look.Details.StartSeconds
		s.GetsNoChecks = v.IsFinished() && !v.HasResult() && isTooLateToStart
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
