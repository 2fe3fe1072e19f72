package cli

import (
	"cmp"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/home"
)

// setDefaultSubscriber fills in a missing --as from TUNDISH_AS, or from the agent's session
// (NAME-1, SES-5). It does nothing for a hook, whose subscriber is determined later by
// session.Hook, nor for a command whose --as has a default of its own.
func (env *Env) setDefaultSubscriber(cmd *cobra.Command) error {
	flags := cmd.Flags()
	if flag := flags.Lookup("as"); flag == nil || flag.Changed || flag.DefValue != "" {
		return nil
	}
	isWakeHook := cmd.Name() == "wake" && flags.Changed("auto")
	if flags.Changed("hook") || isWakeHook {
		return nil
	}

	name := cmp.Or(env.Role(), env.sessionName(cmd))
	if name == "" {
		return nil
	}
	if err := inbox.CheckSubscriber(name); err != nil {
		return &domain.Error{Code: domain.Invalid, Text: host.NameVariable, Err: err}
	}
	return flags.Set("as", name)
}

// Role returns the subscriber that TUNDISH_AS names, or "" if it is not set. Some hosts run the
// shells of several sessions from one server process, so all of those shells inherit the server's
// TUNDISH_AS. In such a shell, Role returns the name of the shell's own session instead (SES-7).
func (env *Env) Role() string {
	name := env.Getenv(host.NameVariable)
	if name == "" {
		return ""
	}
	if caller := env.Caller(); caller.ServerRole == name {
		return caller.Name
	}
	return name
}

// sessionName returns the default for --as when an agent runs cmd: the name of the agent's session.
// It returns "" outside a session, and for commands that do not use this default.
func (env *Env) sessionName(cmd *cobra.Command) string {
	switch cmd.Name() {
	case "init", "doctor", "web": // these act for the person
		return ""
	case "wake", "mcp", "rpc": // these look up the session when they need it
		return ""
	case "send", "unsend":
		return env.Caller().Sender
	}
	return env.Caller().Name
}

// Caller returns the agent in whose shell this command runs, or the zero value if there is none.
func (env *Env) Caller() session.Caller {
	if len(host.Enclosing(env.Getenv)) == 0 {
		return session.Caller{}
	}
	return env.Sessions().Caller(session.Call{Getenv: env.Getenv})
}

// Person returns the subscriber name of the person at a shell: the value of --as, or else the login
// name. It returns "" if there is neither (MSG-2, WEB-2).
func Person(as string) string {
	return cmp.Or(as, inbox.FitName(home.Login(), inbox.MaxMailboxOwnerBytes))
}

// SubscriberOrPerson returns the subscriber that a command acts for. as is the value of --as. If the flag is
// missing and a person is at a terminal, the result is that person's name (NAME-6). An explicitly
// empty --as stays empty, because it probably comes from an unset shell variable.
func (env *Env) SubscriberOrPerson(cmd *cobra.Command, as string) string {
	if as != "" || cmd.Flags().Changed("as") {
		return as
	}
	if env.IsScreen(env.Stdout) && env.Caller().Host == "" {
		return Person("")
	}
	return ""
}
