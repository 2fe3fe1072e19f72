package admincmd

import (
	"bufio"
	"context"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/adapters/config/routes"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/internal/lib/win"
)

type exportFlags struct {
	queue string
	force bool
}

// Export returns the command tundish export.
func Export(env *cli.Env) *cobra.Command {
	var flags exportFlags
	cmd := cli.ReadOnly(&cobra.Command{
		Use:   "export [FILE]",
		Short: "Write the inbox as JSON lines",
		Long: `Write a consistent snapshot of the inbox as JSON lines. If FILE is omitted or is
-, the snapshot is written to standard output.

An export contains a header, subscriptions and their subscribers, items (with
their acks, leases and failures), dedupe ids, scheduled items and the progress
of periodic jobs. A final line marks the export as complete. Payloads are copied
exactly. To include the outbox, use "tundish backup" instead.

Only the file's owner can read it. To replace an existing file, pass --force.
The command refuses to replace a file if the database doesn't exist.`,
		Example: "  tundish export inbox.ndjson\n  tundish export --queue ci | gzip >ci.ndjson.gz",
		Args:    cli.Operands("[FILE]"),
		RunE: func(cmd *cobra.Command, args []string) error {
			path := "-"
			if len(args) == 1 {
				path = args[0]
			}
			if cmd.Flags().Changed("queue") && flags.queue == "" {
				return cli.Usage("leave it out to export all", "--queue is empty")
			}
			if path == "-" {
				return exportToStdout(cmd.Context(), env, cmd.OutOrStdout(), flags)
			}
			path, err := fileOperand(path)
			if err != nil {
				return err
			}
			return exportToFile(cmd.Context(), env, flags, path)
		},
	})
	cmd.Flags().StringVar(&flags.queue, "queue", "", "export only this `QUEUE` and its subscriptions")
	cmd.Flags().BoolVar(&flags.force, "force", false, "replace the file if it exists")
	env.AddJSON(cmd)
	return cmd
}

// exportSource is a database that is being exported. Its outbox is only counted.
type exportSource struct {
	inbox  *app.Internal
	outbox service.OutboxView
}

func withExportSource(ctx context.Context, env *cli.Env, do func(exportSource) error) error {
	settings, path, err := env.Configuration()
	if err != nil {
		return err
	}
	return env.WithStore(ctx, path, env.WarnOfStore, func(store cli.Store) error {
		in, err := env.Inbox(store, settings)
		if err != nil {
			return err
		}
		return do(exportSource{in, service.OutboxView{Store: store, Settings: routes.WithoutReceivers(settings.Outbox), Now: env.Clock.Now}})
	})
}

func exportToStdout(ctx context.Context, env *cli.Env, out io.Writer, flags exportFlags) error {
	switch {
	case env.JSON:
		return cli.Usage("leave it out, or name a file", "--json and --jq are not for an export to standard output, which is JSON itself")
	case flags.force:
		return cli.Usage("leave it out, or name a file", "--force is for a file")
	}
	return withExportSource(ctx, env, func(source exportSource) error {
		if err := env.NoteAbsent(ctx); err != nil {
			return err
		}

		var done app.Exported
		err := writeViaTempFile(env, out, func(w io.Writer) (err error) {
			done, err = source.inbox.Export(ctx, app.Export{Queue: flags.queue}, w)
			return err
		})
		if failed := env.Flush(); failed != nil {
			return failed
		}

		noteSkipped(env, done)
		if err == nil {
			noteOmissions(ctx, env, source, flags.queue, done)
		}
		return err
	})
}

func exportToFile(ctx context.Context, env *cli.Env, flags exportFlags, path string) error {
	env.MayWrite = true // unlike an export to standard output, this writes a file
	return withExportSource(ctx, env, func(source exportSource) error {
		if err := keepEarlierExport(ctx, env, path); err != nil {
			return err
		}

		var done app.Exported
		err := cancelOnSignal(ctx, env, func(ctx context.Context) error {
			return writeFile(env, path, flags.force, func(w io.Writer) (err error) {
				buffer := bufio.NewWriterSize(w, 64<<10)
				if done, err = source.inbox.Export(ctx, app.Export{Queue: flags.queue}, buffer); err != nil {
					return err
				}
				return buffer.Flush()
			})
		})
		if err != nil {
			return err
		}

		noteSkipped(env, done)
		noteOmissions(ctx, env, source, flags.queue, done)
		env.PrintResult(exportedJSON{path, done.Subscriptions, done.Items, done.Scheduled, done.Periodic, int64(len(done.Skipped))},
			"exported %s, %s%s%s to %s\n", humanize.Count(done.Items, "item"), humanize.Count(done.Subscriptions, "subscription"),
			scheduledSuffix(done.Scheduled), periodicSuffix(done.Periodic), path)
		return nil
	})
}

// keepEarlierExport refuses to replace a file with the empty export of a database that does not exist. If there is no
// such file, it only prints a note (CMD-5.11).
func keepEarlierExport(ctx context.Context, env *cli.Env, path string) error {
	if _, err := os.Lstat(path); err != nil {
		return env.NoteAbsent(ctx)
	}

	exists, err := env.Exists(ctx)
	if err != nil || exists {
		return err
	}
	return &domain.Error{Code: domain.NotFound, Text: win.Quote(path) + " was left as it is", Err: env.NoDatabase()}
}

type exportedJSON struct {
	File          string `json:"file"`
	Subscriptions int64  `json:"subscriptions"`
	Items         int64  `json:"items"`
	Scheduled     int64  `json:"scheduled"`
	Periodic      int64  `json:"periodic,omitempty"`
	Skipped       int64  `json:"skipped"`
}

// periodicSuffix returns the end of a summary that counts n periodic jobs, or "" if there are none.
func periodicSuffix(n int64) string {
	if n == 0 {
		return ""
	}
	return ", " + humanize.Count(n, "periodic job")
}

func noteSkipped(env *cli.Env, done app.Exported) {
	for _, line := range done.Skipped {
		env.Note("left out: %s", line)
	}
}

// noteOmissions says if an export lacks what its user may expect: prompts of the outbox, or a queue that does not exist.
func noteOmissions(ctx context.Context, env *cli.Env, source exportSource, queue string, done app.Exported) {
	isEmpty := done.Items+done.Scheduled+done.Periodic+done.Subscriptions == 0 && len(done.Skipped) == 0
	switch {
	case queue == "":
		notePrompts(ctx, env, source.outbox)
	case isEmpty && !env.Absent(ctx):
		env.NoteIfQueueMissing(ctx, source.inbox, queue)
	}
}

func notePrompts(ctx context.Context, env *cli.Env, outbox service.OutboxView) {
	survey, err := outbox.Survey(ctx, "")
	switch {
	case err != nil:
		env.Note("left out: the outbox, which cannot be read: %v", err)
	case survey.Total > 0:
		env.Note("left out: %s of the outbox, which only a backup keeps; to list them, run %s",
			humanize.Count(survey.Total, "undelivered prompt"), env.CommandLine("outbox", "list"))
	}
}
