package admincmd

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/shell"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/address"
)

// backupOperand returns the path in the FILE argument of backup or restore. If the database is on a
// server, it returns an error that says so, even if FILE is missing.
func backupOperand(env *cli.Env, cmd *cobra.Command, args []string) (string, error) {
	if err := requireFileDatabase(env); err != nil {
		return "", err
	}
	if len(args) == 0 {
		return "", cli.Missing(cmd, "FILE")
	}
	return fileOperand(args[0])
}

// requireFileDatabase returns an error if the database is on a server. The error's remedy gives the
// equivalent PostgreSQL commands (SRV-2).
func requireFileDatabase(env *cli.Env) error {
	_, database, err := env.Configuration()
	if err != nil || !address.Is(database) {
		return err
	}
	schema, place := address.Schema(address.ForAnotherRole(database))
	pattern := `"` + strings.ReplaceAll(schema, `"`, `""`) + `"` // unquoted, the name would be a pattern that can match other schemas
	// The restore runs in one transaction, so that the old inbox survives if a statement fails.
	restore := shell.Join("psql", "-v", "ON_ERROR_STOP=1", "--single-transaction", "-c", "DROP SCHEMA IF EXISTS "+pattern+" CASCADE", "-f", "FILE", place)
	return &domain.Error{
		Code: domain.Unsupported, Text: "the database is on a server, where tundish makes and restores no backups",
		Remedy: "to back it up, as its owner, run " + shell.Join("pg_dump", "-n", pattern, "-f", "FILE", place) +
			"; to restore it, as an administrator of PostgreSQL, run " + restore + ", and then " + env.CommandLine("doctor", "--restored"),
	}
}
