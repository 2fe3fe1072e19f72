package setup

import (
	"context"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/domain/forges"
)

// These texts tell the user what a feature costs, or what access it grants.
const (
	WakeCost  = "each wake-up costs a request to the model"
	AllowCost = "sandboxed commands can then read and forge all mail"
)

// Feature is something that the user may turn on besides the delivery of mail.
type Feature uint8

// The features, in the order in which they are offered.
const (
	Waking Feature = iota
	Watching
	Servers     // only together with Watching
	TrustedApps // likewise
	Notifications
	Permissions
	Instructions
	NewInstructions // in place of outdated ones that the user has not edited
)

// Questions holds the choices that a request has not made, and that init may ask the user about.
type Questions struct {
	Hosts []settings.Settings // those that the request concerns
	// Open lists the features that init can offer. The request does not mention them, and at least
	// one host supports them but does not have them yet.
	Open []Feature
	// Servers has those at which a forge's tool is logged in, and which the feature Servers would list.
	Servers forges.Servers
	// SkippedLogins has a sentence for each login that is missing from Servers because of its address.
	SkippedLogins []string
	// HasGitHubLogin is set only if the request may turn Watching on.
	HasGitHubLogin bool
	// LacksLogin is true if Watching is missing from Open only because no login was found.
	LacksLogin bool
	// KeepsAwake is true if Watching is in Open, and turning it on also keeps this machine awake.
	KeepsAwake bool

	alreadySetUp bool // every host has hooks of tundish
}

// ByDefault reports whether a feature is turned on if the user just presses Enter (SES-1). A
// feature that widens what agents may do, or whom they listen to, needs an explicit yes. If the
// hosts are already set up, every feature needs an explicit yes, because the user chose to leave it
// off before.
func (q Questions) ByDefault(f Feature) bool {
	return !q.alreadySetUp && (f == Waking || f == Watching || f == Servers || f == Notifications)
}

// OpenQuestions returns what the user may be asked before a plan is made. If the request has an
// error that no answer could fix, it returns that error, so that the user sees it before any
// question.
func OpenQuestions(ctx context.Context, deps Deps, r Request) (q Questions, err error) {
	if r.Remove {
		return q, nil
	}
	plan, err := survey(ctx, deps, r)
	if err != nil {
		return q, err
	}
	if len(plan.Hosts) == 0 {
		return q, nil
	}
	if _, _, err := deps.Database.Configuration(); err != nil && r.NamesSessions() && !r.Preview {
		return q, err // Apply could not create the database
	}
	for _, p := range plan.Hosts {
		q.Hosts = append(q.Hosts, p.Host)
	}
	q.alreadySetUp = !slices.ContainsFunc(plan.Hosts, func(p *HostPlan) bool { return p.Before.Absent() })

	isOpen := func(choice settings.Switch, lacks func(*HostPlan) bool) bool {
		return r.NamesSessions() && choice == settings.Unchanged && slices.ContainsFunc(plan.Hosts, lacks)
	}
	offer := func(f Feature, open bool) {
		if open {
			q.Open = append(q.Open, f)
		}
	}
	lacksWatch := isOpen(r.Watch, func(p *HostPlan) bool { return !watchesBuilds(p.Before) })
	findLogins(ctx, deps, r, lacksWatch, &q)
	offersWatch := lacksWatch && !q.LacksLogin
	if offersWatch {
		q.KeepsAwake, _ = deps.keepsAwake(ctx) // Apply reports a refusal
	}
	mayUseGitHub := q.HasGitHubLogin || len(q.Servers)+len(deps.OtherServers(r)) == 0 // only it has the review apps

	offer(Waking, isOpen(r.Wake, func(p *HostPlan) bool { return p.Host.CanWakeAt(r.Place) && !p.Before.Wakes }))
	offer(Watching, offersWatch)
	offer(Servers, len(q.Servers) > 0)
	offer(TrustedApps, (offersWatch || r.Watch == settings.On) && mayUseGitHub && trustIsUndecided(deps.Database, r.Place))
	offer(Notifications, canNotify(deps))
	offer(Permissions, isOpen(r.Allow, plan.lacksPermissions))
	offer(Instructions, isOpen(r.Instructions, func(p *HostPlan) bool { return p.Host.CanInstruct(r.Place) && !p.Host.HasInstructions(r.Place) }))
	if !slices.Contains(q.Open, Instructions) { // a yes to those also renews them
		text := deps.InstructionsText(deps.Database.GlobalFlags())
		offer(NewInstructions, isOpen(r.Instructions, func(p *HostPlan) bool { return p.Host.OutdatedInstructions(r.Place, text) != "" }))
	}
	return q, nil
}

// lacksPermissions reports whether --allow has something to add for a host. The receipt alone does not tell, because
// it is written first, and init may have failed after that (SETUP-4.8).
func (plan *Plan) lacksPermissions(p *HostPlan) bool {
	h, place := p.Host, plan.Request.Place
	if !h.CanAllow(place) || !h.Allowed(place) {
		return h.CanAllow(place)
	}

	binary, err := plan.deps.hookBinary()
	if err != nil { // NewPlan reports it
		return false
	}
	in, _ := AgentInbox(plan.deps.Database, place, binary)
	if h.AllowedElsewhere(place, in) { // NewPlan reports this too
		return false
	}
	changes, _ := h.PlanAllow(place, in, nil) // nothing can be added to a file that cannot be used
	return slices.ContainsFunc(changes, func(c *settings.Change) bool { return !c.IsRecord && !c.IsEmpty() })
}

// findLogins fills in the fields of q about logins. lacksWatch says that init would offer Watching with one.
func findLogins(ctx context.Context, deps Deps, r Request, lacksWatch bool, q *Questions) {
	known := deps.knownServers(r)
	if r.NamesSessions() && r.Watch != settings.Off && len(r.Servers) == 0 {
		q.Servers, q.SkippedLogins = deps.unlistedLogins(ctx, known)
	}
	q.HasGitHubLogin = (lacksWatch || r.Watch == settings.On) && HasGitHubLogin(ctx, deps.Lookup, deps.Getenv)
	q.LacksLogin = lacksWatch && !q.HasGitHubLogin && len(q.Servers) == 0 && !deps.hasLoginAtAny(ctx, known)
}

// TurnOn adds a feature of q to the request.
func (r *Request) TurnOn(q Questions, f Feature) {
	switch f {
	case Waking:
		r.Wake, r.keepsWakeFlags = settings.On, true
	case Watching:
		r.Watch = settings.On
	case Servers:
		r.watchServers(q.Servers)
	case TrustedApps:
		r.TrustApps = true
	case Notifications:
		r.Notify = true
	case Permissions:
		r.Allow = settings.On
	case Instructions, NewInstructions:
		r.Instructions = settings.On
	}
}

// IsPlain reports whether the request leaves all choices to init, which then recommends a setup (SES-1).
func (r *Request) IsPlain() bool {
	switches := []settings.Switch{r.Wake, r.Allow, r.Watch, r.Instructions}
	chosen := slices.ContainsFunc(switches, func(s settings.Switch) bool { return s != settings.Unchanged })
	subscribes := r.Queue != "" || r.Recipe != ""
	return r.NamesSessions() && !chosen && !subscribes
}
