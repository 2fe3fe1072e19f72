package admincmd

import (
	"context"
	"errors"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// Import is tundish import.
func Import(env *cli.Env) *cobra.Command {
	var items bool
	cmd := &cobra.Command{
		Use:   "import [FILE]",
		Short: "Read what tundish export has written",
		Long: `Read an export from a file. Without FILE, or with -, read it from standard input.
The database must be without items and subscriptions. Ids, positions, acks and
leases stay the same. If a line is wrong, nothing is stored. New items get higher
ids than all that were ever used.

With --items, only publish the items, under new ids. This works with any database.
Expired and scheduled items are left out, and standard error says how many.`,
		Example: "  tundish import inbox.ndjson\n  gunzip -c ci.ndjson.gz | tundish import --items",
		Args:    cli.Operands("[FILE]"),
		RunE: func(cmd *cobra.Command, args []string) error {
			source, err := exportSource(env, args)
			if err != nil {
				return err
			}
			defer source.Close()
			return env.WithInbox(cmd.Context(), func(in *app.Inbox) error {
				return importFrom(cmd.Context(), env, in, source, items)
			})
		},
	}
	cmd.Flags().BoolVar(&items, "items", false, "only publish the items, under new ids")
	env.AddJSON(cmd)
	return cmd
}

func importFrom(ctx context.Context, env *cli.Env, in *app.Inbox, source io.ReadSeeker, items bool) error {
	if !items {
		done, err := in.Import(ctx, source)
		if err != nil {
			return err
		}
		env.PrintResult(done, "imported %s, %s, %s%s\n", humanize.Count(done.Items, "item"),
			humanize.Count(done.Subscriptions, "subscription"), humanize.Count(done.Bindings, "binding"), scheduled(done.Scheduled))
		return nil
	}
	done, err := in.ImportItems(ctx, source)
	if err == nil || done.Items > 0 {
		under := ""
		if done.Items > 0 {
			under = " under new ids"
		}
		env.PrintResult(done, "published %s%s\n", humanize.Count(done.Items, "item"), under)
	}
	if done.Expired > 0 {
		env.Note("%s left out: expired", humanize.Count(done.Expired, "item"))
	}
	if done.Waiting > 0 {
		env.Note("%s left out: --items publishes no scheduled items", humanize.Count(done.Waiting, "scheduled item"))
	}
	if err != nil && done.Items > 0 {
		return &domain.Error{Code: domain.CodeOf(err), Text: "stopped after " + humanize.Count(done.Items, "stored item"), Err: err}
	}
	return err
}

// exportSource opens the file that import reads twice. Standard input is first copied to
// a temporary file without a name, so that a slow one does not block the database.
func exportSource(env *cli.Env, args []string) (*os.File, error) {
	if len(args) == 1 && args[0] != "-" {
		path, err := fileOperand(args[0])
		if err != nil {
			return nil, err
		}
		file, err := os.Open(path)
		if err != nil {
			return nil, fileError("read", path, err)
		}
		return file, nil
	}
	env.NoteTyping("waiting for an export from the terminal; end it with Ctrl-D")
	file, err := os.CreateTemp("", "tundish-import-*")
	if err != nil {
		return nil, fileError("made", os.TempDir(), err)
	}
	os.Remove(file.Name())
	if _, err := io.Copy(file, env.Stdin); err != nil {
		return nil, errors.Join(fileError("kept", file.Name(), err), file.Close())
	}
	return file, nil
}
