// Package agentcmd has the commands that connect an agent to its mail.
package agentcmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/agent"
	"github.com/tundish-go/tundish/internal/cli"
)

// setup is one call of init.
type setup struct {
	env   *cli.Env
	place agent.Place

	as, queue, name      string
	recipe               string
	user, project        bool
	print, remove, check bool
	yes, alone, replace  bool
	wake, allow, github  bool
	instructions         bool
	every                string

	given func(name string) bool // the flag is on the command line
}

// Init is tundish init.
func Init(env *cli.Env) *cobra.Command {
	s := &setup{env: env}
	cmd := &cobra.Command{
		Use:   "init [HOST] [--as WHO] [--github] [--wake] [--allow] [--instructions] [--user | --project] [--print | --remove | --check]",
		Short: "Install the hooks that deliver mail to your agents",
		Long: `Install hooks that deliver mail to a host's sessions. Without HOST, set up every
installed host except gaff:

` + hostList() + `
A host marked "not proven" is set up as its documentation describes, but has not
been tested.

--github tells each session about failed builds, reviews and conflicts on its
branch. While sessions are open, "tundish watch" polls GitHub with your gh
login.

--wake lets mail wake idle sessions of claude-code, codex, opencode and copilot.
Each wake-up costs a model request.

--allow lets agents reply without a permission prompt, even in a sandbox. Every
sandboxed command can then read and forge all mail: see "tundish docs security".

--instructions adds a few lines to your own instructions for the host. They let
agents fix builds, follow reviews and take tasks from mail without asking you.
You can edit them.

These four stay on until you turn them off, as with --wake=false.

Each session gets its own name, such as app.claude. With --recipe github-ci, a
branch's webhooks go to the session on that branch. With --queue, or a recipe
without branches, each item goes to one session. "tundish recipes" lists the
recipes.

With --as, sessions share the role WHO, which is subscribed to that queue or
recipe. One hook serves all roles: if it already exists, init keeps it and
prints the command that starts a session as WHO.

Other settings are left untouched. --print previews the changes, and --remove
reverts them.`,
		Example: `  tundish init
  tundish init --github --wake --allow --instructions --yes
  tundish init claude-code --as reviewer --queue ci
  tundish init codex --as fixer --project --queue ci --name broken
  tundish init gemini --print
  tundish init claude-code --check --json
  tundish init --remove`,
		Args: cli.Operands("[HOST]"),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective) {
			return agent.Configurable(), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			return s.run(cmd.Context(), args)
		},
	}
	s.define(cmd.Flags())
	cmd.Flags().BoolVar(&env.JSON, "json", false, "with --check: print the result as JSON")
	return cmd
}

// hosts returns the host that was named, or else those that the call is about (SES-1).
func (s *setup) hosts(args []string) ([]agent.Host, error) {
	if len(args) > 0 {
		host, err := findHost(args[0])
		if err == nil && s.wake && !host.CanWake() {
			err = cli.Usage("leave out --wake, or use "+strings.Join(agent.Wakeable(), ", "), "tundish cannot wake an idle session of %s", host.Title)
		}
		if err == nil && s.wake && !host.CanWakeAt(s.place) {
			err = cli.Usage("leave --project out", "%s keeps what wakes it in the user's folder only", host.Title)
		}
		return []agent.Host{host}, err
	}
	var installed, hooked []agent.Host
	for _, name := range agent.Configurable() {
		host, _ := agent.Find(name)
		if host.Path(s.place) == "" {
			continue
		}
		if host.Installed(s.place) {
			installed = append(installed, host)
		}
		if report := agent.Check(host, s.place, ""); !report.Absent() || host.Allowed(s.place) || host.Instructed(s.place) {
			hooked = append(hooked, host)
		}
	}
	switch {
	case s.remove, s.check && len(hooked) > 0:
		return hooked, nil
	case len(installed) == 0:
		return nil, cli.Usage("install one, or name one of "+strings.Join(agent.Configurable(), ", "), "no host is on the PATH, or has settings in %s", s.place.Home)
	}
	return installed, nil
}

// findHost finds a host that init can configure.
func findHost(name string) (agent.Host, error) {
	hosts := agent.Configurable()
	if !slices.Contains(hosts, name) {
		return agent.Host{}, cli.Usage("use one of "+strings.Join(hosts, ", "), "there is no host %q", name)
	}
	host, _ := agent.Find(name)
	return host, nil
}

// hostList has a line for each host that init knows.
func hostList() string {
	var list strings.Builder
	for _, name := range agent.Configurable() {
		host, _ := agent.Find(name)
		fmt.Fprintf(&list, "    %-12s %s", name, host.Title)
		if !host.Proven {
			list.WriteString(" (not proven)")
		}
		list.WriteByte('\n')
	}
	return list.String()
}

func (s *setup) define(flags *pflag.FlagSet) {
	s.given = flags.Changed
	flags.StringVar(&s.as, "as", "", "the role `WHO` that sessions share, instead of individual names")
	flags.BoolVar(&s.user, "user", false, "change the user's configuration (the default)")
	flags.BoolVar(&s.project, "project", false, "change the project's configuration: in the root of the repository, or in this folder")
	flags.StringVar(&s.queue, "queue", "", "subscribe WHO to this `QUEUE`, unless already subscribed")
	flags.StringVar(&s.recipe, "recipe", "", "subscribe WHO with this `RECIPE`, such as github-ci")
	flags.StringVar(&s.name, "name", "", "the `NAME` of that subscription; without it, the name of the queue or the recipe")
	flags.BoolVar(&s.alone, "no-subscribe", false, "do not change subscriptions")
	flags.BoolVar(&s.replace, "replace", false, "replace a hook that is for another role or database")
	flags.BoolVar(&s.github, "github", false, "tell each session what happens to its branch on GitHub; uses your gh login")
	flags.BoolVar(&s.wake, "wake", false, "let mail wake idle sessions too; each wake-up costs a model request")
	flags.BoolVar(&s.allow, "allow", false, "let agents reply without a permission prompt, even in a sandbox; sandboxed commands can then read and forge all mail")
	flags.BoolVar(&s.instructions, "instructions", false, "add to your own instructions for the host what mail may ask of an agent")
	flags.StringVar(&s.every, "every", "1m", "with --wake: wake at most once in this `DURATION`, except for messages from agents")
	flags.BoolVar(&s.yes, "yes", false, "do not ask on a terminal")
	flags.BoolVar(&s.print, "print", false, "change nothing: print the new file, and a diff on standard error; on a terminal only the diff")
	flags.BoolVar(&s.remove, "remove", false, "remove the hook, and what --allow and --instructions added; with --as, only if it is WHO's; subscriptions stay")
	flags.BoolVar(&s.check, "check", false, "exit 0 if the hook is installed and would deliver; otherwise exit 1 and say why")
}

// verify returns an error for flags that cannot be combined.
func (s *setup) verify() error {
	for _, names := range [][]string{{"user", "project"}, {"print", "remove", "check"}, {"queue", "recipe", "no-subscribe"}, {"name", "no-subscribe"}} {
		if given := slices.DeleteFunc(names, func(name string) bool { return !s.given(name) }); len(given) > 1 {
			return cli.Usage("give one of them", "--%s and --%s were both given", given[0], given[1])
		}
	}
	for _, name := range []string{"queue", "recipe", "name", "no-subscribe", "allow", "github"} {
		for _, other := range []string{"remove", "check"} {
			if s.given(name) && s.given(other) {
				return cli.Usage("leave one of them out", "--%s has no meaning with --%s", name, other)
			}
		}
	}
	switch {
	case s.env.JSON && !s.check:
		return cli.Usage("add --check", "--json was given without --check")
	case s.given("name") && !s.given("queue") && !s.given("recipe"):
		return cli.Usage("add --queue QUEUE", "--name was given without --queue")
	case s.given("every") && !s.wake:
		return cli.Usage("add --wake", "--every was given without --wake")
	case s.wake && s.remove:
		return cli.Usage("leave --wake out", "--remove also removes what wakes sessions")
	case s.given("instructions") && s.remove:
		return cli.Usage("leave --instructions out, or give --instructions=false alone", "--remove removes the hook and the instructions")
	case s.given("instructions") && s.project:
		return cli.Usage("run init again without --project", "--instructions is for your own files, which hold in every project")
	}
	if _, err := cli.DurationFlag("every", s.every); err != nil || !s.given("as") {
		return err
	}
	return inbox.CheckSubscriber(s.as)
}
