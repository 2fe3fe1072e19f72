package admincmd

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/agent"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/lib/address"
)

// backupOperand returns the path of a backup. For a database on a server, it returns the
// error of hasFile.
func backupOperand(env *cli.Env, cmd *cobra.Command, args []string) (string, error) {
	if err := requireFileDatabase(env); err != nil {
		return "", err
	}
	if len(args) == 0 {
		return "", cli.Missing(cmd, "FILE")
	}
	return fileOperand(args[0])
}

// requireFileDatabase returns an error if the database is on a server, and has no file. The remedy
// has the commands of PostgreSQL that do the same (SRV-2).
func requireFileDatabase(env *cli.Env) error {
	_, database, err := env.Configuration()
	if err != nil || !address.Is(database) {
		return err
	}
	schema, place := address.Schema(address.Shown(database))
	pattern := `"` + strings.ReplaceAll(schema, `"`, `""`) + `"` // else it may match others
	// One transaction, so that the old inbox stays if a statement fails.
	restore := agent.CommandLine("psql", "-v", "ON_ERROR_STOP=1", "--single-transaction", "-c", "DROP SCHEMA IF EXISTS "+pattern+" CASCADE", "-f", "FILE", place)
	return &domain.Error{
		Code: domain.Unsupported, Text: "the database is on a server, where tundish makes and restores no backups",
		Remedy: "to back it up, as its owner: " + agent.CommandLine("pg_dump", "-n", pattern, "-f", "FILE", place) +
			"; to restore it, as an administrator of PostgreSQL: " + restore + ", and then " + env.CommandLine("doctor", "--restored"),
	}
}
