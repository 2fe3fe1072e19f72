package cli

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain/advice"
	"github.com/tundish-go/tundish/internal/lib/address"
)

// CommandLine returns a tundish command that the user can paste into a shell. It includes the --db
// and --config of this run.
func (env *Env) CommandLine(words ...string) string {
	return shell.Call(env.GlobalFlags(), words...)
}

// Advice returns the wording of remedies for the user of this run.
func (env *Env) Advice() advice.Caller {
	return advice.Caller{Language: advice.Shell, Join: shell.Join, CommandLine: env.CommandLine}
}

// GlobalFlags returns the --db and --config of this run, with absolute paths so that they also work
// in another folder.
func (env *Env) GlobalFlags() []string {
	var words []string
	for _, flag := range []struct{ name, path string }{{"--db", env.global.database}, {"--config", env.global.config}} {
		if address.Is(flag.path) {
			words = append(words, flag.name, flag.path)
		} else if path, err := UnderHome(flag.path); path != "" && err == nil {
			words = append(words, flag.name, Label(path))
		}
	}
	return words
}

// WithFlags returns a copy of the Env that takes --db and --config from flags, a list of names and
// values such as GlobalFlags returns. The copy has opened no database yet.
func (env *Env) WithFlags(flags []string) *Env {
	other := *env
	other.global.database, other.global.config = "", ""
	other.configuration.read, other.Database, other.server = false, "", nil
	for i := 0; i+1 < len(flags); i += 2 {
		switch flags[i] {
		case "--db":
			other.global.database = flags[i+1]
		case "--config":
			other.global.config = flags[i+1]
		}
	}
	return &other
}

// checkDatabase checks the value of --db, which its errors call label.
func checkDatabase(label, database string) error {
	switch {
	case address.Is(database):
		return address.Check(database)
	case database == "~":
		return Usage("name a file, such as ~/tundish.db", "%s ~ is a folder", label)
	case strings.HasPrefix(database, ":memory:"):
		return Usage("name a file", "%s %s is an in-memory database, which would be lost when the command ends", label, database)
	}
	path, _ := UnderHome(database) // a command that needs the database reports a missing home folder
	return address.CheckPath(database, path)
}

// checkGlobals validates the flags that every command has, and applies --now.
func (env *Env) checkGlobals(cmd *cobra.Command) error {
	flags, databaseLabel, configLabel := cmd.Flags(), "--db", "--config"
	if cmd.Name() == "rpc" { // a client such as Python has written the flags, and shows the error to its caller
		databaseLabel, configLabel = "the database's path", "the configuration's path"
		if err := env.readClientDatabase(); err != nil {
			return err
		}
	}

	switch {
	case flags.Changed("db") && env.global.database == "":
		return Usage("name a file", "%s is empty", databaseLabel)
	case flags.Changed("config") && env.global.config == "":
		return Usage("name a file", "%s is empty", configLabel)
	case env.global.human && (env.JSON || flags.Changed("jq") || flags.Changed("hook")):
		return Usage("leave it out", "--human does not go with --json, --jq or --hook")
	}
	if err := checkDatabase(databaseLabel, env.global.database); err != nil {
		return err
	}

	if env.global.now == "" && !flags.Changed("now") {
		return nil
	}
	now, err := Number("now", env.global.now, 0)
	if err != nil {
		return err
	}
	env.Clock = fixedClock{Clock: env.Clock, seconds: now}
	return nil
}
