package agentcmd

import (
	"cmp"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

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
	host    agent.Host
	before  agent.Report
	role    string // in the hook's command; empty if it names sessions
	wakes   bool   // this call installs what wakes sessions
	changes []*agent.Change
	notes   []string
}

// planHost plans the hook of a host, and the settings of --allow. It changes nothing.
func planHost(env *cli.Env, cmd *cobra.Command, host agent.Host, place agent.Place, flags initFlags) (*hostPlan, error) {
	binary, err := binary(env)
	if err != nil {
		return nil, err
	}
	p := &hostPlan{before: agent.Check(host, place, "")}
	if p.before.Plugin != "" && !cmd.Flags().Changed("wake") { // the plugin wakes sessions too
		flags.wake = true
	}
	p.host, p.wakes = flags.waking(cmd, host, place), flags.wake && host.CanWakeAt(place)
	if flags.wake && !p.wakes {
		p.note("mail cannot wake its idle sessions, and comes with the next prompt")
	}
	if p.role, err = hookRole(env, p.before, flags); err != nil {
		return nil, err
	}
	if p.changes, err = agent.Plans(p.host, place, host.Command(binary, p.role, append(p.recipes(cmd, flags), env.GlobalFlags()...)...)); err != nil {
		return nil, err
	}
	if recipe, _ := recipes.Find(flags.recipe); recipe.Misses != "" && flags.byBranch() && !flags.github {
		p.note(recipe.Misses)
	}
	if versioned(binary) {
		p.note("an upgrade may remove " + binary + "; tundish doctor then says whether to run init again")
	}
	if err := p.allow(env, place, binary, flags); err != nil {
		return nil, err
	}
	for _, change := range p.changes {
		if p.notes = append(p.notes, change.Notes...); !flags.print {
			err = cmp.Or(err, change.Writable())
		}
	}
	return p, err
}

func (p *hostPlan) note(line string) { p.notes = append(p.notes, line) }

// noteOff notes what --wake=false and --github=false have done, once the files are changed.
func (p *hostPlan) noteOff(place agent.Place, flags initFlags) {
	if flags.given("github") && !flags.github && slices.Contains(p.before.Recipes, recipes.Watch) {
		p.note("sessions no longer hear of their branches on GitHub")
	}
	if !flags.wakeOff() {
		return
	}
	if still := p.host.StillWakes(place); still != nil {
		p.note(still[0].What + "; " + still[0].Remedy)
	} else if p.before.Wakes {
		p.note("waking is off; sessions that are open now may still be woken until you restart them")
	}
}

// hookRole returns the role in the hook's command, or "" if the hook names sessions. One hook
// serves all agents of a user, so an existing one stays as it is (NAME-3).
func hookRole(env *cli.Env, report agent.Report, flags initFlags) (string, error) {
	role := report.Role()
	switch {
	case flags.replace, !report.Auto && (role == "" || role == flags.as):
		return flags.as, nil
	case flags.as == "" && role != "":
		return "", cli.Usage("give --replace for a name for each session, or --as "+role+" to keep it", "the hook in %s is for the role %s", report.File, role)
	}
	if f, differ := otherDatabase(env, report); differ {
		return "", cli.Usage("use the same database, or give --replace", "the hook is for %s, but %s", cmp.Or(role, "all sessions"), f.What)
	}
	return role, nil
}

// recipes returns the flags --recipe of the hook: those that it has, and those of this call.
func (p *hostPlan) recipes(cmd *cobra.Command, flags initFlags) (words []string) {
	names := slices.DeleteFunc(slices.Clone(p.before.Recipes), func(word string) bool {
		return word == "--recipe" || word == recipes.Watch && !flags.github && cmd.Flags().Changed("github")
	})
	if flags.byBranch() {
		names = append(names, flags.recipe)
	}
	if flags.github {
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
func (f *initFlags) byBranch() bool {
	recipe, _ := recipes.Find(f.recipe)
	return f.as == "" && recipe.HasBranch()
}

// allow plans the settings of --allow or their removal, and else notes what they are (SES-2).
func (p *hostPlan) allow(env *cli.Env, place agent.Place, binary string, flags initFlags) (err error) {
	in, closed := inboxOf(env, place, binary)
	wanted := flags.allow
	switch {
	case !p.host.CanAllow(place):
		if wanted {
			p.note("--allow changes nothing here; " + p.host.ByHand())
		}
		return nil
	case !wanted && flags.given("allow") && p.host.Allowed(place):
		p.note("what --allow added is taken back")
		p.changes, err = p.host.Disallow(place, p.changes)
		return err
	case !wanted && p.host.AllowedElsewhere(place, in):
		return cli.Usage("add --allow to move those settings, or run init --remove first", "agents of %s are allowed to answer in another inbox", p.host.Title)
	case !wanted:
		if !p.host.Allowed(place) && len(p.host.Obstacles(place, in, p.role)) > 0 {
			p.note("to let agents answer unattended, add --allow, which sets " + p.host.Allowance(place, in))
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
	p.changes, err = p.host.Allow(place, in, p.changes)
	return err
}
