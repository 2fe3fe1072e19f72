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
		Short: "Back up the entire database to a file",
		Long: `Copy the entire database, including the inbox and the outbox, to a file that you
can pass to "tundish restore". You can back up a database while it's in use. The
copy is itself a database, and only its owner can read it. Unlike other
commands, backup never upgrades a file from an earlier release.

FILE is created only after the copy is complete and on disk, so an interrupted
backup leaves nothing behind. To replace an existing file, pass --force.

The copy goes through the same checks that "tundish restore" runs. If it fails
them, FILE is left unchanged, the copy is saved under a different name, and the
command exits with 1.`,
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
