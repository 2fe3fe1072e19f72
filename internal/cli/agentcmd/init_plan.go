package agentcmd

import (
	"cmp"
	"context"
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/tundish-go/tundish/internal/agent"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/recipes"
)

const (
	wakeCost  = "each wake-up costs a request to the model"
	allowCost = "sandboxed commands can then read and forge all mail"
	notOnPath = "agents answer by running tundish, which is not on the PATH"
)

// hostPlan is what init will do for one host.
type hostPlan struct {
	host         agent.Host
	before       agent.Report
	role         string // in the hook's command; empty if it names sessions
	wakes        bool   // this call installs what wakes sessions
	inherits     bool   // the role also reads the mail to the host's name; apply sets it
	subscription subscription
	changes      []*agent.Change
	notes        []string
}

func (p *hostPlan) note(line string) { p.notes = append(p.notes, line) }

// plan plans the call for all hosts, and changes nothing. What is wrong with the flags comes
// before any question.
func (s *setup) plan(ctx context.Context, hosts []agent.Host) (plans []*hostPlan, err error) {
	if s.byBranch() && s.name != "" {
		return nil, cli.Usage("leave it out, or add --as WHO", "--name has no meaning for %s, which gets a subscription for each branch", s.recipe)
	}
	for _, host := range hosts {
		p := &hostPlan{host: host, before: agent.Check(host, s.place, "")}
		if s.remove {
			p.changes, err = s.planRemoval(host)
		} else if p.role, err = s.hookRole(p.before); err == nil {
			p.subscription, err = s.subscriptionFor(ctx, cmp.Or(s.as, host.Name))
		}
		if err != nil {
			return nil, err
		}
		plans = append(plans, p)
	}
	if s.namesSessions() {
		s.ask(ctx, plans)
	}
	for i, p := range plans {
		if !s.remove {
			if err := s.planHook(p); err != nil {
				return nil, err
			}
		}
		if err := s.planInstructions(p, plans[:i]); err != nil {
			return nil, err
		}
		err = cmp.Or(err, s.checkChanges(p))
	}
	if err == nil {
		s.offerTrust(plans)
	}
	return plans, err
}

// checkChanges collects the notes of a plan's changes, and returns an error if one cannot be made.
func (s *setup) checkChanges(p *hostPlan) (err error) {
	for _, change := range p.changes {
		if p.notes = append(p.notes, change.Notes...); !s.print {
			err = cmp.Or(err, change.Writable())
		}
	}
	return err
}

// ask asks on a terminal about what neither a flag nor an earlier run has settled.
func (s *setup) ask(ctx context.Context, plans []*hostPlan) {
	asks := func(flag string, open func(*hostPlan) bool) bool {
		return s.env.CanAsk() && !s.yes && !s.print && !s.given(flag) && slices.ContainsFunc(plans, open)
	}
	ask := func(flag string, answer *bool, question string, open func(*hostPlan) bool) {
		if asks(flag, open) {
			*answer = s.env.Confirm(false, "%s", question) == nil
		}
	}
	ask("wake", &s.wake, "May mail wake idle agents (--wake: "+wakeCost+")?", func(p *hostPlan) bool {
		return p.host.CanWakeAt(s.place) && !p.before.Wakes
	})
	ask("allow", &s.allow, "May agents answer unattended (--allow: "+allowCost+")?", func(p *hostPlan) bool {
		return p.host.CanAllow(s.place) && !p.host.Allowed(s.place)
	})
	loggedIn := sync.OnceValue(func() bool { return hasGitHubLogin(ctx, s.env) })
	ask("github", &s.github, "Should agents hear of builds and reviews on their branches (--github: "+githubCost+")?", func(p *hostPlan) bool {
		return !slices.Contains(p.before.Recipes, recipes.Watch) && loggedIn()
	})
	if asks("instructions", func(p *hostPlan) bool { return p.host.CanInstruct(s.place) && !p.host.Instructed(s.place) }) {
		_, _ = io.WriteString(s.env.Stderr, "\n"+instructions(s.env.GlobalFlags())+"\n")
		s.instructions = s.env.Confirm(false, "Add this to your own instructions for agents (--instructions; you can edit it)?") == nil
	}
}

// planHook plans the hook of a host, and the settings of --allow.
func (s *setup) planHook(p *hostPlan) error {
	binary, err := binary(s.env)
	if err != nil {
		return err
	}
	wake := s.wake || p.before.Plugin != "" && !s.given("wake") // the plugin wakes sessions too
	p.host, p.wakes = s.waking(p.host, wake), wake && p.host.CanWakeAt(s.place)
	if wake && !p.wakes {
		p.note(cmp.Or(p.host.NotHere(), "mail cannot wake its idle sessions, and comes with the next prompt"))
	}
	command := p.host.Command(binary, p.role, append(s.hookRecipes(p), s.env.GlobalFlags()...)...)
	if p.changes, err = agent.Plans(p.host, s.place, command); err != nil {
		return err
	}
	if recipe, _ := recipes.Find(s.recipe); recipe.Misses != "" && s.byBranch() && !s.github {
		p.note(recipe.Misses)
	}
	if versioned(binary) {
		p.note("an upgrade may remove " + binary + "; tundish doctor then says whether to run init again")
	}
	return s.planAllow(p, binary)
}

// planRemoval plans --remove (SETUP-5). With --as, a hook for somebody else is an error.
func (s *setup) planRemoval(host agent.Host) ([]*agent.Change, error) {
	changes, err := agent.Undos(host, s.place)
	for _, change := range changes {
		others := slices.DeleteFunc(slices.Clone(change.Whose), func(who string) bool { return who == s.as })
		if s.as != "" && len(others) > 0 {
			return nil, cli.Usage("run "+host.Init(s.place, others[0], nil, "--remove"), "the hook in %s is for %s, not for %s",
				change.Path, strings.Join(others, " and "), s.as)
		}
	}
	return changes, err
}

// waking returns the host with the options of --wake and --every, if it can be woken.
func (s *setup) waking(host agent.Host, wake bool) agent.Host {
	switch {
	case s.off("wake", wake):
		return host.WakeOff()
	case !wake || !host.CanWakeAt(s.place):
		return host
	case s.given("every"):
		return host.Wake([]string{"--every", s.every})
	}
	return host.Wake(nil)
}

// off reports whether a flag with this value was given as false.
func (s *setup) off(name string, value bool) bool { return !value && s.given(name) }

// hookRole returns the role in the hook's command, or "" if the hook names sessions. One hook
// serves all agents of a user, so an existing one stays as it is (NAME-3).
func (s *setup) hookRole(report agent.Report) (string, error) {
	role := report.Role()
	switch {
	case s.replace, !report.Auto && (role == "" || role == s.as):
		return s.as, nil
	case s.as == "" && role != "":
		return "", cli.Usage("give --replace for a name for each session, or --as "+role+" to keep it", "the hook in %s is for the role %s", report.File, role)
	}
	if f, differ := otherDatabase(s.env, report); differ {
		return "", cli.Usage("use the same database, or give --replace", "the hook is for %s, but %s", cmp.Or(role, "all sessions"), f.What)
	}
	return role, nil
}

// hookRecipes returns the flags --recipe of the hook: those that it has, and those of this call.
func (s *setup) hookRecipes(p *hostPlan) (words []string) {
	names := slices.DeleteFunc(slices.Clone(p.before.Recipes), func(word string) bool {
		return word == "--recipe" || word == recipes.Watch && s.off("github", s.github)
	})
	if s.byBranch() {
		names = append(names, s.recipe)
	}
	if s.github {
		names = append(names, recipes.Watch)
	}
	for _, name := range names {
		if (p.role == "" || name == recipes.Watch) && !slices.Contains(words, name) {
			words = append(words, "--recipe", name)
		}
	}
	return words
}

// byBranch reports whether each session subscribes to the recipe itself, for its branch (SES-9).
func (s *setup) byBranch() bool {
	recipe, _ := recipes.Find(s.recipe)
	return s.as == "" && recipe.HasBranch()
}

// planAllow plans the settings of --allow or their removal, and else notes what they are (SES-2).
func (s *setup) planAllow(p *hostPlan, binary string) (err error) {
	in, closed := inboxOf(s.env, s.place, binary)
	switch {
	case !p.host.CanAllow(s.place):
		if s.allow {
			p.note("--allow changes nothing here; " + p.host.ByHand())
		}
		return nil
	case s.off("allow", s.allow) && p.host.Allowed(s.place):
		p.note("what --allow added is taken back")
		p.changes, err = p.host.Disallow(s.place, p.changes)
		return err
	case !s.allow && p.host.AllowedElsewhere(s.place, in):
		return cli.Usage("add --allow to move those settings, or run init --remove first", "agents of %s are allowed to answer in another inbox", p.host.Title)
	case !s.allow:
		if !p.host.Allowed(s.place) && len(p.host.Obstacles(s.place, in, p.role)) > 0 {
			p.note("to let agents answer unattended, add --allow, which sets " + p.host.Allowance(s.place, in))
		}
		return nil
	case !p.host.Sandboxed():
		p.note("agents may answer unattended")
	case in.Folder == "":
		p.note("agents may answer unattended; in a sandbox only with the MCP tools, because " + closed)
	default:
		p.note("agents may answer unattended; " + allowCost)
	}
	if _, err := exec.LookPath("tundish"); err != nil {
		p.note(notOnPath + "; add " + filepath.Dir(binary) + " to it")
	}
	p.changes, err = p.host.Allow(s.place, in, p.changes)
	return err
}
