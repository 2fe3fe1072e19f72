package setup

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/recipes"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/domain"
)

// Plan is what one call of init will change.
type Plan struct {
	Request Request
	Hosts   []*HostPlan // empty if a removal has found nothing, or all hosts are refused

	// Refusals has an error for each host that the hooks would harm (SETUP-6.12). Hosts includes such
	// a host only in a preview.
	Refusals []error

	deps Deps
}

// HostPlan is what init will change for one host.
type HostPlan struct {
	Host         settings.Settings
	Before       settings.Report // the state of its hooks before the change
	Role         string          // the --as of the hook's command; empty if each session gets its own name
	Wakes        bool            // this call installs what wakes sessions
	Subscription Subscription
	Changes      []*settings.Change // for a removal, the first is that of the file of hooks
	Notes        []string           // what the user should know afterward

	KeptInstructions []SharedInstructions // files that a removal keeps, because other hosts read them
}

func (p *HostPlan) note(line string) { p.Notes = append(p.Notes, line) }

// NewPlan plans a request for all of its hosts, and changes nothing. An error in any host's files
// therefore comes before the first change (SETUP-1, SES-1).
func NewPlan(ctx context.Context, deps Deps, request Request) (*Plan, error) {
	plan, err := survey(ctx, deps, request)
	if err != nil {
		return nil, err
	}
	if len(plan.Hosts) == 0 {
		return plan, nil
	}

	for _, p := range plan.Hosts {
		if !request.Remove {
			if err := plan.planHooks(p); err != nil {
				return nil, err
			}
		}
		if err := plan.planInstructions(p); err != nil {
			return nil, err
		}
		for _, change := range p.Changes {
			p.Notes = append(p.Notes, change.Notes...)
		}
	}
	if err := plan.planSettings(); err != nil {
		return nil, err
	}

	if request.Preview {
		return plan, nil
	}
	for _, change := range plan.Changes() {
		if err := change.Writable(); err != nil {
			return nil, err
		}
	}
	return plan, nil
}

// Changes returns the changes of all hosts, in the order in which they are applied.
func (plan *Plan) Changes() (changes []*settings.Change) {
	for _, p := range plan.Hosts {
		changes = append(changes, p.Changes...)
	}
	return changes
}

// survey makes the part of a plan that does not depend on the user's answers to init's questions:
// the hosts, their present state, and the role and the subscription of each. For --remove, it also
// plans the removal of the hooks.
func survey(ctx context.Context, deps Deps, request Request) (*Plan, error) {
	hosts, err := Hosts(request)
	if err != nil {
		return nil, err
	}
	if request.ByBranch() && request.SubscriptionName != "" {
		return nil, domain.Invalidf("leave it out, or add --as WHO", "--name has no meaning for %s, which gets a subscription for each branch", request.Recipe)
	}

	plan := &Plan{Request: request, deps: deps}
	for _, h := range plan.withoutRefused(ctx, hosts) {
		p := &HostPlan{Host: h, Before: h.Check(request.Place, settings.Expected{})}
		if request.Remove {
			p.Changes, err = plan.planRemoval(h)
		} else if p.Role, err = plan.hookRole(p.Before); err == nil {
			p.Subscription, err = plan.subscriptionFor(ctx, h)
		}
		if err != nil {
			return nil, err
		}
		plan.Hosts = append(plan.Hosts, p)
	}
	return plan, nil
}

// withoutRefused returns the hosts to plan for, and adds the reasons for leaving out others to Refusals.
func (plan *Plan) withoutRefused(ctx context.Context, hosts []settings.Settings) (accepted []settings.Settings) {
	if plan.Request.Remove {
		return hosts
	}
	for _, h := range hosts {
		refusal := h.RefuseVersion(ctx)
		if refusal != nil {
			plan.Refusals = append(plan.Refusals, refusal)
		}
		if refusal == nil || plan.Request.Preview {
			accepted = append(accepted, h)
		}
	}
	return accepted
}

// planRemoval plans --remove for one host (SETUP-5). If the request names a role, it fails if an
// installed hook is for another subscriber.
func (plan *Plan) planRemoval(h settings.Settings) ([]*settings.Change, error) {
	r := plan.Request
	changes, err := h.PlanRemoval(r.Place)
	if err != nil {
		return nil, err
	}

	for _, change := range changes {
		others := slices.DeleteFunc(slices.Clone(change.Subscribers), func(who string) bool { return who == r.Role })
		if r.Role != "" && len(others) > 0 {
			return nil, domain.Invalidf("run "+h.InitLine(r.Place, others[0], nil, "--remove"), "the hook in %s is for %s, not for %s",
				change.Path, strings.Join(others, " and "), r.Role)
		}
	}
	return changes, nil
}

// hookRole returns the role to write into the hook's command, or "" if each session is to get its
// own name. One hook serves all agents of a user, so an existing hook keeps its role unless the
// request has --replace (NAME-3).
func (plan *Plan) hookRole(before settings.Report) (string, error) {
	wanted, existing := plan.Request.Role, before.Role()
	noOtherHook := !before.Auto && (existing == "" || existing == wanted)
	switch {
	case plan.Request.Replace, noOtherHook:
		return wanted, nil
	case wanted == "" && existing != "":
		return "", domain.Invalidf("give --replace so that each session gets its own name, or --as "+existing+" to keep the role", "the hook in %s is for the role %s", before.File, existing)
	}
	if mismatch := plan.deps.DatabaseMismatch(before); mismatch != "" {
		return "", domain.Invalidf("use the same database, or give --replace", "the hook is for %s, but %s", cmp.Or(existing, "all sessions"), mismatch)
	}
	return existing, nil
}

// planHooks plans the hooks of a host, and the settings of --allow.
func (plan *Plan) planHooks(p *HostPlan) error {
	r := plan.Request
	binary, err := plan.deps.hookBinary()
	if err != nil {
		return err
	}

	options := plan.planWaking(p)
	options.Command = p.Host.Command(binary, p.Role, append(plan.recipeFlags(p), plan.deps.Database.GlobalFlags()...)...)
	if p.Changes, err = p.Host.PlanInstall(r.Place, options); err != nil {
		return err
	}

	if recipe, _ := recipes.Find(r.Recipe); recipe.NarrowingWarning != "" && r.ByBranch() && r.Watch != settings.On {
		p.note(recipe.NarrowingWarning)
	}
	for _, limit := range p.Host.Limits(r.Place) {
		p.note(limit)
	}
	if inVersionedFolder(binary) {
		p.note("an upgrade may remove " + binary + "; tundish doctor then says whether to run init again")
	}
	return plan.planAllow(p, binary)
}

// planWaking decides whether to install, remove or keep the hooks and files that wake the host's
// idle sessions. It returns that decision as options for PlanInstall.
func (plan *Plan) planWaking(p *HostPlan) settings.Options {
	r := plan.Request
	replacesPlugin := p.Before.Plugin != "" // the plugin wakes sessions, so the hooks in its place must too
	staysAsItIs := r.Wake == settings.Unchanged || r.keepsWakeFlags && p.Before.Wakes
	switch {
	case r.Wake == settings.Off:
		return settings.Options{Wake: settings.Off}
	case staysAsItIs && !replacesPlugin:
		return settings.Options{}
	case !p.Host.CanWakeAt(r.Place):
		p.note(cmp.Or(p.Host.WakeUnsupportedReason(), "mail cannot wake its idle sessions, and comes with the next prompt"))
		return settings.Options{}
	}

	p.Wakes = true
	options := settings.Options{Wake: settings.On}
	if r.WakeEvery != "" {
		options.WakeFlags = []string{"--every", r.WakeEvery}
	}
	return options
}

// recipeFlags returns the --recipe flags for the new hook. It combines the recipes of the installed
// hook with those of the request.
func (plan *Plan) recipeFlags(p *HostPlan) (flags []string) {
	r := plan.Request
	names := slices.DeleteFunc(slices.Clone(p.Before.Recipes), func(word string) bool {
		return word == "--recipe" || word == recipes.Watch && r.Watch == settings.Off
	})
	if r.ByBranch() {
		names = append(names, r.Recipe)
	}
	if r.Watch == settings.On {
		names = append(names, recipes.Watch)
	}
	for _, name := range names {
		if (p.Role == "" || name == recipes.Watch) && !slices.Contains(flags, name) {
			flags = append(flags, "--recipe", name)
		}
	}
	return flags
}

// planAllow plans how to add or remove the permissions of --allow. Without the flag, it adds a note
// about what --allow would set, if agents need that (SES-2). It fails if the existing permissions
// are for another inbox and the request neither moves nor removes them.
func (plan *Plan) planAllow(p *HostPlan, binary string) (err error) {
	h, place, allow := p.Host, plan.Request.Place, plan.Request.Allow
	in, _ := AgentInbox(plan.deps.Database, place, binary)
	switch {
	case !h.CanAllow(place):
		if allow == settings.On {
			p.note("--allow changes nothing here; " + h.ManualAllowAdvice())
		}
		return nil
	case allow == settings.Off && h.Allowed(place):
		p.note("what --allow added is taken back")
		p.Changes, err = h.PlanDisallow(place, p.Changes)
		return err
	case allow != settings.On && h.AllowedElsewhere(place, in):
		return domain.Invalidf("add --allow to move those settings, or run init --remove first", "agents of %s are allowed to answer in another inbox", h.Title)
	case allow != settings.On:
		if !h.Allowed(place) && len(h.Obstacles(place, in, p.Role)) > 0 {
			p.note("to let agents answer unattended, add --allow, which sets " + h.DescribeAllow(place, in))
		}
		return nil
	}

	p.Changes, err = h.PlanAllow(place, in, p.Changes)
	return err
}
