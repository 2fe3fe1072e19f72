package admincmd

import (
	"context"
	"errors"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/atomicfile"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/internal/lib/syspath"
)

// Import returns the command tundish import.
func Import(env *cli.Env) *cobra.Command {
	var items bool
	cmd := &cobra.Command{
		Use:   "import [FILE]",
		Short: "Load an exported inbox",
		Long: `Load a file created by "tundish export". If FILE is omitted or is -, the export
is read from standard input. The database must not contain any items or
subscriptions.

Ids, read positions, acks, leases, job failures and the progress of periodic
jobs are preserved, and no id is reused later. If any line is invalid, nothing
is imported.

--items publishes only the items, with new ids, and works with any database.
Expired and scheduled items are skipped, and their counts are printed on
standard error.`,
		Example: "  tundish import inbox.ndjson\n  gunzip -c ci.ndjson.gz | tundish import --items",
		Args:    cli.Operands("[FILE]"),
		RunE: func(cmd *cobra.Command, args []string) error {
			source, err := openExport(env, args)
			if err != nil {
				return err
			}
			defer source.Close()
			return env.WithInbox(cmd.Context(), func(in *app.Internal) error {
				return importFrom(cmd.Context(), env, in, source, items)
			})
		},
	}
	cmd.Flags().BoolVar(&items, "items", false, "publish only the items, with new ids")
	env.AddJSON(cmd)
	return cmd
}

// importFrom imports an export and prints the result. If items is set, it only publishes the items,
// under new ids.
func importFrom(ctx context.Context, env *cli.Env, in *app.Internal, source io.ReadSeeker, items bool) error {
	if !items {
		done, err := in.Import(ctx, source)
		if err != nil {
			return err
		}
		env.PrintResult(done, "imported %s, %s, %s%s%s\n", humanize.Count(done.Items, "item"),
			humanize.Count(done.Subscriptions, "subscription"), humanize.Count(done.Bindings, "binding"),
			scheduledSuffix(done.Scheduled), periodicSuffix(done.Periodic))
		resyncSessions(ctx, env, in)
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
		return &domain.Error{
			Code: domain.CodeOf(err),
			Text: "stopped after " + humanize.Count(done.Items, "stored item"),
			Err:  err,
		}
	}
	return err
}

// openExport opens the file to import, or standard input. The result can seek, because an import
// reads it twice.
func openExport(env *cli.Env, args []string) (io.ReadSeekCloser, error) {
	_, database, _ := env.Configuration() // opening the database reports the error
	folder := syspath.Dir(env.LocalPath(database))

	if len(args) == 0 || args[0] == "-" {
		env.NoteTyping("waiting for an export from the terminal; end it with Ctrl-D")
		return newReplayableStream(io.NopCloser(env.Stdin), folder)
	}

	path, err := fileOperand(args[0])
	if err != nil {
		return nil, err
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, fileError("read", path, err)
	}

	if _, err := file.Seek(0, io.SeekStart); err != nil { // a pipe, such as <(gunzip -c FILE)
		return newReplayableStream(file, folder)
	}
	return file, nil
}

// replayableStream copies a stream to a temporary file as it is read, so that a caller can seek
// back and read the data again. An import needs two passes. The first validates each line as it
// arrives, and so rejects a bad line at once (IN-2). The second stores the lines from the copy, so
// that a slow stream does not block the database.
type replayableStream struct {
	stream io.ReadCloser
	spool  *os.File
	named  bool // Close must remove spool, because Windows cannot remove an open file
	ended  bool
}

// newReplayableStream keeps its copy in the temporary folder, or else in fallbackFolder (CARE-9.3).
func newReplayableStream(stream io.ReadCloser, fallbackFolder string) (io.ReadSeekCloser, error) {
	const pattern = "tundish-import-*"
	file, err := os.CreateTemp("", pattern)
	if err != nil {
		file, _ = os.CreateTemp(fallbackFolder, pattern) // if both fail, the first error is the one to report
	}
	if file == nil {
		return nil, errors.Join(fileError("created", os.TempDir(), err), stream.Close())
	}
	named := os.Remove(file.Name()) != nil // without a name, nothing is left after a crash
	return &replayableStream{stream: stream, spool: file, named: named}, nil
}

// Read implements [io.Reader].
func (r *replayableStream) Read(p []byte) (int, error) {
	if n, err := r.spool.Read(p); r.ended || !errors.Is(err, io.EOF) {
		return n, err
	}
	n, err := r.stream.Read(p)
	r.ended = errors.Is(err, io.EOF)
	if _, err := r.spool.Write(p[:n]); err != nil {
		return 0, fileError("written", r.spool.Name(), err)
	}
	return n, err
}

// Seek implements [io.Seeker].
func (r *replayableStream) Seek(offset int64, whence int) (int64, error) {
	return r.spool.Seek(offset, whence)
}

// Close implements [io.Closer].
func (r *replayableStream) Close() error {
	err := r.spool.Close()
	if r.named {
		err = errors.Join(err, atomicfile.Retry(func() error { return os.Remove(r.spool.Name()) }))
	}
	return errors.Join(err, r.stream.Close())
}
