package admincmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/ports/storage"
)

// Restore is tundish restore.
func Restore(env *cli.Env) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use:   "restore FILE",
		Short: "Replace the database with a backup",
		Long: `Replace everything in the database, inbox and outbox, with a backup. Others can
use the database meanwhile. The backup is checked first. The old content is kept
in a file beside the database, and the command prints its name. On a terminal it
asks first; elsewhere it does not need --yes.

This also works if the database is damaged. The damaged file is kept under a new
name.

Positions, acks and leases are those of the backup. Items that were delivered
after the backup are delivered again. Items that were published after the backup
are only in the file with the old content. New items get higher ids than all that
were ever used.

Workspaces of the outbox with waiting prompts are parked, because the prompts may
have been sent after the backup. Look at them with "tundish outbox list", then let
them go on with "tundish outbox unpark WORKSPACE". A route with a verifier first
finds out whether they arrived.`,
		Example: "  tundish restore tundish-backup.db\n  tundish restore tundish-backup.db --yes --json",
		Args:    cli.Operands("[FILE]"),
		RunE: func(cmd *cobra.Command, args []string) error {
			path, err := copyOperand(env, cmd, args)
			if err != nil {
				return err
			}
			return env.WithInbox(cmd.Context(), func(in *app.Inbox) error {
				if err := env.Confirm(yes, "put %s in the place of everything in %s?", path, env.Database); err != nil {
					return err
				}
				var done storage.Restored
				err := cancelOnSignal(cmd.Context(), env, func(ctx context.Context) (err error) {
					done, err = in.Restore(ctx, path)
					return err
				})
				if err != nil {
					return err
				}
				env.PrintResult(restoredJSON{path, done.Items, done.Kept, done.Held}, "restored %s from %s\n", humanize.Count(done.Items, "item"), path)
				if done.Damaged {
					env.Note("the damaged database is kept in %q; items that were published after the backup are only there", done.Kept)
				} else if done.Kept != "" {
					env.Note("the old content is kept in %q", done.Kept)
				}
				if done.Held > 0 {
					env.Note("%s of the outbox parked, because prompts may have been sent after the backup; see tundish outbox list",
						humanize.Count(done.Held, "workspace"))
				}
				return nil
			})
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask")
	env.AddJSON(cmd)
	return cmd
}

type restoredJSON struct {
	File   string `json:"file"`
	Items  int64  `json:"items"`
	Kept   string `json:"kept"` // empty when there was nothing before
	Parked int64  `json:"parked_workspaces"`
}
