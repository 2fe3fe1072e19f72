package cli

import (
	"sync"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/adapters/config"
)

// prepareVariableNote sets env.noteIgnoredVariable, unless the user has named the database or nobody reads the
// command's notes (CFG-1.6).
func (env *Env) prepareVariableNote(cmd *cobra.Command) {
	if env.global.database != "" || isHookCall(env.Args) || isUnattended(cmd) {
		return
	}
	env.noteIgnoredVariable = sync.OnceFunc(func() {
		_, database, err := env.Configuration()
		if err != nil {
			return // the command reports it
		}
		remedy := "to use another, add --db PATH"
		if cmd.Name() == "rpc" {
			remedy = "to use another, name it when you open the inbox"
		}
		if note := config.IgnoredVariable(database, env.global.config, env.Getenv, env.home); note != "" {
			env.Note("%s; %s", note, remedy)
		}
	})
}

// isUnattended reports whether a host or a hook starts the command.
func isUnattended(cmd *cobra.Command) bool {
	switch cmd.CommandPath() {
	case "tundish wake", "tundish notifier":
		return true
	case "tundish watch":
		return cmd.Flags().Changed("sessions")
	case "tundish sources run":
		return cmd.Flags().Changed("due")
	}
	return false
}
