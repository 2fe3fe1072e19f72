package setup

import (
	"context"
	"slices"

	"github.com/tundish-go/tundish/internal/setup/settings"
)

// What each feature costs or opens.
const (
	WakeCost   = "each wake-up costs a request to the model"
	AllowCost  = "sandboxed commands can then read and forge all mail"
	GitHubCost = "while sessions are open, tundish reads GitHub with the login of gh"
)

// Questions says which features are open to choose: the request does not mention them, and a host that
// could have them does not yet.
type Questions struct {
	Wake, Allow, GitHub, Instructions bool
}

// OpenQuestions returns what the user may be asked before a plan is made. It returns the errors of the request
// that no answer would mend, so that they come before any question.
func OpenQuestions(ctx context.Context, deps Deps, r Request) (open Questions, err error) {
	if !r.NamesSessions() {
		return open, nil
	}
	plan, err := survey(ctx, deps, r)
	if err != nil {
		return open, err
	}
	isOpen := func(choice settings.Switch, lacks func(*HostPlan) bool) bool {
		return choice == settings.Unchanged && slices.ContainsFunc(plan.Hosts, lacks)
	}
	return Questions{
		Wake:         isOpen(r.Wake, func(p *HostPlan) bool { return p.Host.CanWakeAt(r.Place) && !p.Before.Wakes }),
		Allow:        isOpen(r.Allow, func(p *HostPlan) bool { return p.Host.CanAllow(r.Place) && !p.Host.Allowed(r.Place) }),
		GitHub:       isOpen(r.GitHub, func(p *HostPlan) bool { return !watchesGitHub(p.Before) }) && HasGitHubLogin(ctx, deps.Getenv),
		Instructions: isOpen(r.Instructions, func(p *HostPlan) bool { return p.Host.CanInstruct(r.Place) && !p.Host.HasInstructions(r.Place) }),
	}, nil
}
