// Package agentcmd has the commands that connect an agent to its mail.
package agentcmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/setup"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/domain/forges"
	"github.com/tundish-go/tundish/domain/inbox"
)

// initCall holds the flags and the state of one run of tundish init. Its methods ask the user
// questions and print the results; package setup decides what to change.
type initCall struct {
	env     *cli.Env
	deps    setup.Deps
	request setup.Request // most flags are read directly into it

	user, project                    bool
	check, yes                       bool
	wake, allow, watch, instructions bool
	github                           bool                      // the same as watch
	servers                          map[forges.Kind]*[]string // the values of --gitlab and similar flags
	every                            string

	suggestsLogin bool // the recommendation left out watching, because the user is not logged in

	given func(name string) bool // reports whether a flag is on the command line
}

// Init returns the command tundish init.
func Init(env *cli.Env) *cobra.Command {
	c := &initCall{env: env}
	cmd := &cobra.Command{
		Use:   "init [HOST] [--as WHO] [--watch] [--gitlab HOST] [--gitea HOST] [--wake] [--allow] [--instructions] [--user | --project] [--print | --remove | --check]",
		Short: "Install the hooks that deliver mail to your agents",
		Long:  initHelp(),
		Example: `  tundish init
  tundish init --watch --wake --allow --instructions --yes
  tundish init --gitlab gitlab.com --gitea code.example.org:3000
  tundish init claude-code --as reviewer --queue ci
  tundish init codex --as fixer --project --queue ci --name broken
  tundish init gemini --print
  tundish init claude-code --check --json
  tundish init --remove`,
		Args: cli.Operands("[HOST]"),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]cobra.Completion, cobra.ShellCompDirective) {
			return settings.Names(), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			return c.run(cmd.Context(), args)
		},
	}

	c.defineFlags(cmd.Flags())
	cmd.Flags().BoolVar(&env.JSON, "json", false, "with --check: print the result as JSON")
	return cmd
}

// initHelp returns the long help of tundish init.
func initHelp() string {
	return `Install the hooks that deliver mail to a host's sessions. Without HOST, set up
every installed host except gaff:

` + hostList() + `
A host marked "not proven" is set up as its documentation describes, but has not
been tested. HOST may also be the host's command, such as claude.

On a terminal, plain "tundish init" shows a recommended setup and asks once.
Elsewhere, and with --yes, it turns on only what these flags name:

--watch tells each session about failed builds, reviews and conflicts on its
branch. While sessions are open, "tundish watch" polls GitHub with GH_TOKEN or
your gh login, and keeps a laptop awake while agents work or wait for checks.
--gitlab and --gitea also add a server to watch.hosts in the configuration. It
is polled with your login of glab or tea.

--wake lets mail wake idle sessions of ` + host.WakeableList() + `.
Each wake-up costs a model request.

--allow lets agents reply without a permission prompt, even in a sandbox. Every
sandboxed command can then read and forge all mail: see "tundish docs security".

--instructions adds a few lines to your own instructions for the host. They let
agents fix builds, follow reviews and take tasks from mail without asking you.
You can edit them.

These four stay on until you turn them off, for example with --wake=false.

Each session gets its own name, such as app.claude. With --recipe github-ci, the
webhooks about a branch go to the session on that branch. With --queue, or with
a recipe that is not about branches, each item goes to one of the sessions.
"tundish recipes" lists the recipes.

With --as, sessions share the name WHO, which is called a role, and init
subscribes that role to the queue or recipe. One hook serves all roles: if it
already exists, init keeps it, and prints the command that starts a session as
WHO.

init leaves your other settings as they are. --print previews its changes, and
--remove reverts them. Only subscriptions and the configuration stay.`
}

// hostList returns the help's list of the hosts that init can set up.
func hostList() string {
	var list strings.Builder
	for _, h := range settings.All() {
		fmt.Fprintf(&list, "    %-12s %s", h.Name, h.Title)
		if !h.Proven {
			list.WriteString(" (not proven)")
		}
		list.WriteByte('\n')
	}
	return list.String()
}

func (c *initCall) defineFlags(flags *pflag.FlagSet) {
	c.given = flags.Changed
	flags.StringVar(&c.request.Role, "as", "", "the role `WHO` that sessions share, instead of individual names")
	flags.BoolVar(&c.user, "user", false, "change the user's configuration (the default)")
	flags.BoolVar(&c.project, "project", false, "change the configuration of this repository, or of this folder if it is in none")

	flags.StringVar(&c.request.Queue, "queue", "", "subscribe WHO to this `QUEUE`, unless already subscribed")
	flags.StringVar(&c.request.Recipe, "recipe", "", "subscribe WHO with this `RECIPE`, such as github-ci")
	flags.StringVar(&c.request.SubscriptionName, "name", "", "the `NAME` of that subscription; by default, that of the queue or the recipe")
	flags.BoolVar(&c.request.NoSubscribe, "no-subscribe", false, "do not change subscriptions")
	flags.BoolVar(&c.request.Replace, "replace", false, "replace a hook that is for another role or database")

	flags.BoolVar(&c.watch, "watch", false, "tell each session about the builds and reviews of its branch; uses your login at its server")
	flags.BoolVar(&c.github, "github", false, "the same as --watch")
	c.servers = map[forges.Kind]*[]string{}
	for _, forge := range forges.Listable() {
		c.servers[forge.Kind] = flags.StringArray(forge.Names[0], nil, "like --watch, and watch the "+forge.Title+" server `HOST` too; repeatable")
	}

	flags.BoolVar(&c.wake, "wake", false, "let mail wake idle sessions too; each wake-up costs a model request")
	flags.BoolVar(&c.allow, "allow", false, "let agents reply without a permission prompt, even in a sandbox; sandboxed commands can then read and forge all mail")
	flags.BoolVar(&c.instructions, "instructions", false, "tell agents, in your own instructions, what they may do when mail asks for it")
	flags.StringVar(&c.every, "every", "1m", "with --wake: wake at most once in this `DURATION`, except for messages from agents")

	flags.BoolVar(&c.yes, "yes", false, "ask no questions, and turn on only what the flags name")
	flags.BoolVar(&c.request.Preview, "print", false, "change nothing: print the new file, and a diff on standard error; on a terminal only the diff")
	flags.BoolVar(&c.request.Remove, "remove", false, "remove the hook, and what --allow and --instructions added; with --as, only if it is WHO's; subscriptions stay")
	flags.BoolVar(&c.check, "check", false, "exit 0 if the hook is installed and would deliver; otherwise exit 1 and say why")
}

// checkFlags returns an error for flags that cannot be combined.
func (c *initCall) checkFlags() error {
	for _, names := range [][]string{{"user", "project"}, {"print", "remove", "check"}, {"queue", "recipe", "no-subscribe"}, {"name", "no-subscribe"}, {"watch", "github"}} {
		if given := slices.DeleteFunc(names, func(name string) bool { return !c.given(name) }); len(given) > 1 {
			return cli.Usage("give one of them", "--%s and --%s were both given", given[0], given[1])
		}
	}
	for _, name := range []string{"queue", "recipe", "name", "no-subscribe", "allow", "watch", "github"} {
		for _, other := range []string{"remove", "check"} {
			if c.given(name) && c.given(other) {
				return cli.Usage("leave one of them out", "--%s has no meaning with --%s", name, other)
			}
		}
	}

	if err := c.checkServerFlags(); err != nil {
		return err
	}

	switch {
	case c.env.JSON && !c.check:
		return cli.Usage("add --check", "--json was given without --check")
	case c.given("name") && !c.given("queue") && !c.given("recipe"):
		return cli.Usage("add --queue QUEUE", "--name was given without --queue")
	case c.given("every") && !c.wake:
		return cli.Usage("add --wake", "--every was given without --wake")
	case c.wake && c.request.Remove:
		return cli.Usage("leave --wake out", "--remove turns waking off too")
	case c.given("instructions") && c.request.Remove:
		return cli.Usage("leave --instructions out, or give --instructions=false alone", "--remove removes the hook and the instructions")
	case c.given("instructions") && c.project:
		return cli.Usage("run init again without --project", "--instructions changes your own files, which apply to every project")
	}

	if _, err := cli.DurationFlag("every", c.every); err != nil || !c.given("as") {
		return err
	}
	return inbox.CheckSubscriber(c.request.Role)
}

// checkServerFlags returns an error if --gitlab or a similar flag is combined with a flag that contradicts it.
func (c *initCall) checkServerFlags() error {
	for _, forge := range forges.Listable() {
		switch name := forge.Names[0]; {
		case !c.given(name):
		case c.request.Remove:
			return cli.Usage("to stop watching one server, delete it from watch.hosts in the configuration", "--%s has no meaning with --remove, which removes the hooks", name)
		case c.check:
			return cli.Usage("tundish doctor checks the servers", "--%s has no meaning with --check", name)
		case c.watchSwitch() == settings.Off:
			return cli.Usage("leave one of them out", "--%s turns on what --watch=false turns off", name)
		}
	}
	return nil
}
