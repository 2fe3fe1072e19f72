package admincmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/ports/storage"
)

// Restore returns the command tundish restore.
func Restore(env *cli.Env) *cobra.Command {
	var yes bool
	cmd := &cobra.Command{
		Use:   "restore FILE",
		Short: "Replace the database with a backup",
		Long: `Check a backup, and then replace the entire database with it, including the
inbox and the outbox. This works even if the database is in use or damaged. The
previous contents are saved to a file next to the database, and the command
prints that file's name. It asks for confirmation only on a terminal.

Read positions, acks and leases revert to their state in the backup, so items
delivered since the backup are delivered again. Items published since the backup
exist only in the saved file. Ids are never reused. If the most recent ids are
unknown, for example on a new disk, numbering skips ahead.

Outbox workspaces are paused if they contain prompts that a worker could still
send, because those prompts may have been sent or dismissed since the backup.
Review them with "tundish outbox list", and then run
"tundish outbox unpark WORKSPACE". If a route has a verifier, it first checks
whether the prompts arrived.`,
		Example: "  tundish restore tundish-backup.db\n  tundish restore tundish-backup.db --yes --json",
		Args:    cli.Operands("[FILE]"), // backupOperand requires FILE, after it has ruled out a server
		RunE: func(cmd *cobra.Command, args []string) error {
			path, err := backupOperand(env, cmd, args)
			if err != nil {
				return err
			}
			return env.WithInbox(cmd.Context(), func(in *app.Internal) error {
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
				resyncSessions(cmd.Context(), env, in)
				if done.Damaged {
					env.Note("the damaged database is kept in %q; items that were published after the backup are only there", done.Kept)
				} else if done.Kept != "" {
					env.Note("the old content is kept in %q", done.Kept)
				}
				if done.Held > 0 {
					env.Note("%s of the outbox paused until outbox unpark, because prompts may have been sent after the backup; see tundish outbox list",
						humanize.Count(done.Held, "workspace"))
				}
				return nil
			})
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "skip the confirmation prompt")
	env.AddJSON(cmd)
	return cmd
}

// resyncSessions updates the records of sessions after a restore or an import has replaced the
// inbox's content. If that fails, it prints a note, and the command still succeeds.
func resyncSessions(ctx context.Context, env *cli.Env, in *app.Internal) {
	if err := env.Sessions().AfterRestore(ctx, in); err != nil {
		env.Note("sessions may not get their old names back: %v", err)
	}
}

type restoredJSON struct {
	File   string `json:"file"`
	Items  int64  `json:"items"`
	Kept   string `json:"kept"` // the file with the old content; empty if there was none
	Parked int64  `json:"parked_workspaces"`
}
