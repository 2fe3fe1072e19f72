package cli

import (
	"strings"

	"github.com/spf13/cobra"
)

// overview is printed when tundish is run on a terminal without a command.
const overview = "tundish: an inbox and an outbox for coding agents\n\n" + mainCommands + `
"tundish --help" lists all commands. New here? "tundish docs getting-started"
`

const mainCommands = `  tundish publish QUEUE     put an event into the inbox
  tundish subscribe NAME    choose the events that an agent gets
  tundish pull NAME         fetch them, as an agent's hooks do
  tundish outbox            send prompts to agents, and see that they arrive

  tundish init              connect Claude Code, Codex and your other hosts
  tundish status            see what needs you, and what your agents are doing
  tundish send NAME TEXT    write to an agent
  tundish doctor            find out why mail does not arrive
`

// missingCommand returns the usage error for a call without a command. On a terminal, it prints an
// overview in place of the error's text (CMD-0).
func (env *Env) missingCommand() error {
	err := Usage("tundish --help lists the commands, and tundish docs getting-started explains the first steps", "a command is missing")
	if !env.IsScreen(env.Stdout) {
		return err
	}
	env.Print("%s", overview)
	return Silent(err)
}

// missingSubcommand is missingCommand for a group of commands. A terminal gets the group's help (CMD-0.24).
func (env *Env) missingSubcommand(group *cobra.Command) error {
	remedy := "one of " + strings.Join(commandNames(group), ", ") + " must follow, such as " + group.CommandPath() + " list --help"
	missing := Usage(remedy, "a command is missing")
	if !env.IsScreen(env.Stdout) {
		return missing
	}

	if err := group.Help(); err != nil {
		return err
	}
	return Silent(missing)
}
