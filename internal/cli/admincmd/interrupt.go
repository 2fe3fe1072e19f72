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

// cancelOnSignal calls do with a context that is cancelled at the first signal to stop. The process
// thus lives long enough for do to truncate the write-ahead log and remove incomplete files
// (STO-11).
func cancelOnSignal(ctx context.Context, env *cli.Env, do func(context.Context) error) error {
	ctx, stop := cli.UntilSignal(ctx)
	defer stop()
	defer context.AfterFunc(ctx, func() { env.Note("interrupted; the command ends after it has cleaned up the files of the database") })()
	return cli.ExitBySignal(do(ctx))
}

// deleteAndCompact is cancelOnSignal for a do that deletes data and then compacts the database. do
// reports whether it deleted anything. If it is interrupted after that, a note warns that the data
// is still in the file.
func deleteAndCompact(ctx context.Context, env *cli.Env, do func(context.Context) (deleted bool, err error)) error {
	return cancelOnSignal(ctx, env, func(ctx context.Context) error {
		deleted, err := do(ctx)
		if deleted && err != nil && ctx.Err() != nil {
			env.Note("the deleted data stays readable in the database file until you run tundish vacuum")
		}
		return err
	})
}
