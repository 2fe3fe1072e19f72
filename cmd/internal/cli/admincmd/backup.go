package admincmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/ports/storage"
)

// Backup returns the command tundish backup.
func Backup(env *cli.Env) *cobra.Command {
	var force bool
	cmd := &cobra.Command{
		Use:   "backup FILE",
		Short: "Copy the whole database to a file",
		Long: `Copy the whole database, inbox and outbox, to a file for "tundish restore". The
database can stay in use. The copy is itself a database, readable only by its
owner. Unlike other commands, backup never upgrades an earlier release's file.

FILE appears only once the copy is complete and on disk, so an interrupted
backup leaves nothing behind. Replacing an existing file requires --force.

The copy is checked as "tundish restore" would check it. If it fails, FILE stays
as it was, the copy is kept under another name, and the exit code is 1.`,
		Example: "  tundish backup tundish-backup.db\n  tundish backup tundish-backup.db --force --json",
		Args:    cli.Operands("[FILE]"), // backupOperand requires FILE, after it has ruled out a server
		RunE: func(cmd *cobra.Command, args []string) error {
			path, err := backupOperand(env, cmd, args)
			if err != nil {
				return err
			}
			return env.WithInbox(cmd.Context(), func(in *app.Internal) error {
				var done storage.Backup
				err := cancelOnSignal(cmd.Context(), env, func(ctx context.Context) (err error) {
					done, err = in.Backup(ctx, path, force)
					return err
				})
				if err != nil {
					return err
				}
				env.PrintResult(backupJSON{path, done.Items, done.Bytes}, "backed up %s in %s to %s\n",
					humanize.Count(done.Items, "item"), humanize.Count(done.Bytes, "byte"), path)
				return nil
			})
		},
	}
	cmd.Flags().BoolVar(&force, "force", false, "replace the file if it exists")
	env.AddJSON(cmd)
	return cmd
}

type backupJSON struct {
	File  string `json:"file"`
	Items int64  `json:"items"`
	Bytes int64  `json:"bytes"`
}

// fileOperand validates a file argument, and expands a leading ~/. It rejects "-".
func fileOperand(text string) (string, error) {
	switch text {
	case "":
		return "", cli.Usage("name a file", "the file name is empty")
	case "-":
		return "", cli.Usage("name a file; to write to a stream, use tundish export", "- is not a file")
	}
	return cli.UnderHome(text)
}
