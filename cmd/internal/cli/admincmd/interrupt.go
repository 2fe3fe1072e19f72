package admincmd

import (
	"context"

	"github.com/tundish-go/tundish/cmd/internal/cli"
)

// confirmLoss asks the user to confirm a change that cannot be undone. Unlike Env.Confirm, it
// returns an error if there is no terminal and --yes was not given (CARE-1).
func confirmLoss(env *cli.Env, yes bool, format string, args ...any) error {
	if !yes && !env.IsInteractive() {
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

// runInterruptibleDeletion runs do, which deletes data and then compacts the database, under
// cancelOnSignal. do reports whether it deleted anything. If a signal interrupts do after the
// deletion, a note warns that the data is still readable in the file.
func runInterruptibleDeletion(ctx context.Context, env *cli.Env, do func(context.Context) (deleted bool, err error)) error {
	return cancelOnSignal(ctx, env, func(ctx context.Context) error {
		deleted, err := do(ctx)
		if deleted && err != nil && ctx.Err() != nil {
			env.Note("the deleted data stays readable in the database file until you run tundish vacuum")
		}
		return err
	})
}
