package admincmd

import (
	"context"

	"github.com/tundish-go/tundish/internal/cli"
)

// confirmLoss is Confirm for changes that cannot be undone. Without a terminal, it
// requires --yes (CARE-1).
func confirmLoss(env *cli.Env, yes bool, format string, args ...any) error {
	if !yes && !env.CanAsk() {
		return cli.Usage("nothing was changed", "--yes is missing, and there is no terminal to ask on")
	}
	return env.Confirm(yes, format, args...)
}

// cancelOnSignal calls do with a context that ends at the first signal that asks to end.
// So do can still shorten the log and remove incomplete files (STO-11).
func cancelOnSignal(ctx context.Context, env *cli.Env, do func(context.Context) error) error {
	ctx, stop := cli.UntilSignal(ctx)
	defer stop()
	defer context.AfterFunc(ctx, func() { env.Note("interrupted; the command ends after it has cleaned up the files of the database") })()
	return cli.ExitBySignal(do(ctx))
}

// deleteAndCompact is cancelOnSignal for commands that delete data and then compact the
// database. some reports whether anything was deleted.
func deleteAndCompact(ctx context.Context, env *cli.Env, do func(context.Context) (deleted bool, err error)) error {
	return cancelOnSignal(ctx, env, func(ctx context.Context) error {
		deleted, err := do(ctx)
		if deleted && err != nil && ctx.Err() != nil {
			env.Note("what was deleted can still be read in the file until tundish vacuum has run")
		}
		return err
	})
}
