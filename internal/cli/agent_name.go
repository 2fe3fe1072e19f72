package cli

import (
	"cmp"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/agent"
	"github.com/tundish-go/tundish/internal/lib/home"
	"github.com/tundish-go/tundish/internal/session"
)

// setDefaultSubscriber takes --as from the environment, or from the agent's session, unless it was
// given (NAME-1, SES-5). A hook finds its name itself: see session.Hook.
func (env *Env) setDefaultSubscriber(cmd *cobra.Command) error {
	flags := cmd.Flags()
	if flag := flags.Lookup("as"); flag == nil || flag.Changed || flags.Changed("hook") || cmd.Name() == "wake" && flags.Changed("auto") {
		return nil
	}
	name := cmp.Or(env.Role(), env.sessionName(cmd))
	if name == "" {
		return nil
	}
	if err := inbox.CheckSubscriber(name); err != nil {
		return &domain.Error{Code: domain.Invalid, Text: agent.NameVariable, Err: err}
	}
	return flags.Set("as", name)
}

// Role returns TUNDISH_AS. If the shell has only inherited it from a shared server, it
// returns the name of the shell's session (SES-7).
func (env *Env) Role() string {
	name := env.Getenv(agent.NameVariable)
	if name == "" {
		return ""
	}
	if caller := env.Caller(); caller.ServerRole == name {
		return caller.Name
	}
	return name
}

// sessionName returns the name under which an agent runs a command, or "".
func (env *Env) sessionName(cmd *cobra.Command) string {
	switch cmd.Name() {
	case "init", "doctor", "web": // they work for the person
		return ""
	case "wake", "mcp", "rpc": // they ask when they need it
		return ""
	case "send":
		return env.Caller().Sender
	}
	return env.Caller().Name
}

// Caller returns the agent in whose shell this command runs.
func (env *Env) Caller() session.Caller {
	if len(agent.Enclosing(env.Getenv)) == 0 {
		return session.Caller{}
	}
	return env.Sessions().Caller(session.Call{Getenv: env.Getenv})
}

// Person returns the name of who works in a shell: as, which may come from TUNDISH_AS, or else
// the login name. It returns "" if the user has none (MSG-2, WEB-2).
func Person(as string) string {
	return cmp.Or(as, inbox.FitName(home.Login(), inbox.MaxMailboxOwnerBytes))
}

// Self returns as, the value of --as. Without --as, it is the name of the person on a terminal
// (NAME-6). Somebody who gives an empty one has probably a variable that is not set.
func (env *Env) Self(cmd *cobra.Command, as string) string {
	if as == "" && !cmd.Flags().Changed("as") && IsTerminal(env.Stdout) && env.Caller().Host == "" {
		return Person("")
	}
	return as
}
