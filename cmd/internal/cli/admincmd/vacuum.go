package admincmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/internal/lib/address"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/ports/storage"
)

// Vacuum returns the command tundish vacuum.
func Vacuum(env *cli.Env) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "vacuum",
		Short: "Compact the database and erase deleted data",
		Long: `Compact the database and erase deleted data from its files. Readers aren't
blocked, but writers wait for about as long as it takes to copy the file.

The WAL file can't be truncated while another process is reading it. If a reader
holds it for more than five seconds, the command reports an error and exits
with 1.`,
		Example: "  tundish vacuum\n  tundish vacuum --json",
		Args:    cli.Operands(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return env.WithInbox(cmd.Context(), func(in *app.Internal) error {
				if address.Is(env.Database) {
					env.Note("there is nothing to do: the server compacts the database by itself")
					return nil
				}
				var done storage.Vacuumed
				err := cancelOnSignal(cmd.Context(), env, func(ctx context.Context) (err error) {
					done, err = in.Vacuum(ctx)
					return err
				})
				if err != nil {
					return err
				}
				env.PrintResult(done, "%s before, %s after\n", humanize.Count(done.Before, "byte"), humanize.Count(done.After, "byte"))
				return nil
			})
		},
	}
	env.AddJSON(cmd)
	return cmd
}
