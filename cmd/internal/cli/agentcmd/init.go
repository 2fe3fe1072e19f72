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
		Use:   "init [HOST] [--as WHO] [--watch] [--gitlab SERVER] [--gitea SERVER] [--wake] [--allow] [--instructions] [--user | --project] [--print | --remove | --check]",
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
	return `Install the hooks that deliver mail to your agents. HOST is the program that an
agent runs in. If you omit it, init sets up every installed host except gaff:

` + hostList() + `
You can also specify a host by its command, such as claude. For a host marked
"untested", init follows the host's documentation, but the result hasn't been
verified against the host itself.

On a terminal, "tundish init" with no arguments shows a recommended setup and
asks you to confirm it once. Without a terminal, or with --yes, it enables only
the features that you request with the next four flags. Each feature stays on
until you turn it off, for example with --wake=false.

--watch notifies each session of failed builds, reviews and conflicts on its
branch. While sessions are open, "tundish watch" polls GitHub using GH_TOKEN or
your gh login. It also keeps your laptop awake while agents are working or
waiting for checks. To watch a GitLab or Gitea server too, pass --gitlab SERVER
or --gitea SERVER. This adds the server to watch.hosts in the configuration, and
tundish polls it using your glab or tea login.

--wake lets mail wake idle sessions. Each wake-up costs a model request. These
hosts support it: ` + host.WakeableList() + `.

--allow lets agents reply without a permission prompt, even in a sandbox. Any
sandboxed command can then read and forge all mail, so read
"tundish docs security" first.

--instructions adds a few lines to your personal instructions for the host.
These lines allow agents to fix builds, address reviews and accept tasks from
mail without asking you. You can edit them afterward.

By default, each session gets its own name, such as app.claude. With
--recipe github-ci, webhooks about a branch go to the session on that branch.
With --queue, or with a recipe that isn't about branches, each item goes to just
one of the sessions. Run "tundish recipes" to list the recipes.

With --as, sessions share the name WHO instead. A shared name is called a role,
and init subscribes the role to the queue or recipe. A single hook serves all
roles, so if the hook already exists, init keeps it and prints the command that
starts a session as WHO.

init doesn't touch your other settings. Use --print to preview its changes and
--remove to undo them. --remove undoes everything except subscriptions and
changes to the tundish configuration.`
}

// hostList returns the help's list of the hosts that init can set up.
func hostList() string {
	var list strings.Builder
	for _, h := range settings.All() {
		fmt.Fprintf(&list, "    %-12s %s", h.Name, h.Title)
		if !h.Proven {
			list.WriteString(" (untested)")
		}
		list.WriteByte('\n')
	}
	return list.String()
}

func (c *initCall) defineFlags(flags *pflag.FlagSet) {
	c.given = flags.Changed
	flags.StringVar(&c.request.Role, "as", "", "have sessions share the role `WHO` instead of using individual names")
	flags.BoolVar(&c.user, "user", false, "change your user-level configuration (the default)")
	flags.BoolVar(&c.project, "project", false, "change the configuration for this repository, or for this directory outside a repository")

	flags.StringVar(&c.request.Queue, "queue", "", "subscribe WHO to this `QUEUE`, unless already subscribed")
	flags.StringVar(&c.request.Recipe, "recipe", "", "subscribe WHO with this `RECIPE`, such as github-ci")
	flags.StringVar(&c.request.SubscriptionName, "name", "", "the `NAME` of that subscription; defaults to the queue or recipe name")
	flags.BoolVar(&c.request.NoSubscribe, "no-subscribe", false, "do not change subscriptions")
	flags.BoolVar(&c.request.Replace, "replace", false, "replace a hook that was installed for another role or database")

	flags.BoolVar(&c.watch, "watch", false, "notify each session of builds and reviews on its branch, using your Git server login")
	flags.BoolVar(&c.github, "github", false, "an alias for --watch")
	c.servers = map[forges.Kind]*[]string{}
	for _, forge := range forges.Listable() {
		c.servers[forge.Kind] = flags.StringArray(forge.Names[0], nil, "enable --watch, and also watch this "+forge.Title+" `SERVER`; repeatable")
	}

	flags.BoolVar(&c.wake, "wake", false, "let mail wake idle sessions; each wake-up costs a model request")
	flags.BoolVar(&c.allow, "allow", false, "let agents reply without a permission prompt, even in a sandbox; sandboxed commands can then read and forge all mail")
	flags.BoolVar(&c.instructions, "instructions", false, "add lines to your agent instructions that say which requests in mail agents may act on")
	flags.StringVar(&c.every, "every", "1m", "with --wake: wake at most once per `DURATION`; messages are always exempt, and so are builds and reviews unless you pass this flag")

	flags.BoolVar(&c.yes, "yes", false, "skip all prompts, and enable only the features that you request with flags")
	flags.BoolVar(&c.request.Preview, "print", false, "preview the changes: print the new file, with a diff on standard error; on a terminal, print only the diff")
	flags.BoolVar(&c.request.Remove, "remove", false, "remove the hook and anything added by --allow and --instructions, but keep subscriptions; with --as, only if the hook is WHO's")
	flags.BoolVar(&c.check, "check", false, "exit with 0 if the hook is installed and would deliver mail; otherwise, print the reason and exit with 1")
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
