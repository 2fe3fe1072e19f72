package cli

import (
	"os"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
)

// FilterPath makes a command find no program where agents can write (HOOK-9). startFolder returns the folder of
// the session for which it runs. FilterPath itself reads nothing. Call it before env.Lookup or env.Sessions is used.
func (env *Env) FilterPath(startFolder func() string) {
	newFilter := func(startFolders ...string) *searchpath.Filter {
		sourcesFile, _ := config.UnderHome(config.SourcesFile, env.userHome) // without a home folder, there is none
		return env.Sessions().PathFilter(sourcesFile, startFolders...)
	}
	env.Lookup = searchpath.Lookup{StartFolder: startFolder, NewFilter: newFilter}
}

// filtersPath reports whether a command runs outside the sandbox with an agent's PATH. doctor counts too, because it
// must find what those commands find.
func (env *Env) filtersPath(cmd *cobra.Command) bool {
	return isHookCall(env.Args) || isUnattended(cmd) || cmd.Name() == "mcp" || cmd.Name() == "doctor"
}

func workingFolder() string {
	folder, _ := os.Getwd() // a folder that is gone holds no program
	return folder
}
