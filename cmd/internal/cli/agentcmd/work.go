package agentcmd

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/service/runner"
	"github.com/tundish-go/tundish/domain/inbox"
)

const workHelp = `Run PROGRAM once for each job of the subscription NAME, one job at a time, until
none is left. To work in parallel, start this command in several folders.

The program reads the job on standard input: a string as its text, and anything
else as JSON. TUNDISH_ITEM and TUNDISH_ATTEMPT hold the job's id and attempt.
An agent obeys its input, so whoever can publish to the queue can prompt it.

If the program exits 0, the job is done, and the end of its output is the note
that "tundish list" shows. If it exits 75, or Claude Code or Codex reports a
usage limit or an outage, the job goes back to the queue, and this command
pauses for the length of a lease. Any other failure uses one of the job's
attempts. Ctrl-C stops the program and gives its job back.

Exits 1 if dead letters remain, or after three jobs in a row have failed.
The guide is "tundish docs jobs".`

// Work returns the command tundish work.
func Work(env *cli.Env) *cobra.Command {
	var options runner.Options
	var timeout string
	cmd := &cobra.Command{
		Use:   "work NAME [--queue QUEUE] -- PROGRAM [ARG...]",
		Short: "Run a program for each job",
		Long:  workHelp,
		Example: `  tundish work night --queue jobs -- claude -p 'Do this job:'
  tundish work thumbnails --queue uploads --follow --timeout 5m -- ./resize.sh`,
		Args: workOperands,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			options.Subscription, options.Command = args[0], args[1:]
			options.Timeout, err = cli.DurationFlag("timeout", timeout)
			if cmd.Flags().Changed("queue") {
				err = cmp.Or(err, inbox.CheckQueue(options.Queue))
			}
			if err := cmp.Or(err, inbox.CheckSubscription(args[0]), inbox.CheckSubscriber(options.Subscriber), checkProgram(args[1])); err != nil {
				return err
			}
			return work(cmd.Context(), env, options)
		},
	}
	cmd.Flags().StringVar(&options.Queue, "queue", "", "create the subscription for this `QUEUE` if it is missing")
	cmd.Flags().StringVar(&options.Subscriber, "as", runner.DefaultSubscriber, "hold the jobs as the subscriber `WHO`")
	cmd.Flags().StringVar(&timeout, "timeout", "2h", "fail a job after this `DURATION`")
	cmd.Flags().BoolVar(&options.Follows, "follow", false, "wait for new jobs when none is left")
	cmd.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		if hasProgram := cmd.Flags().NArg() > 1; hasProgram { // the flag is probably the program's
			return newMissingDashesError(cmd.Flags().Arg(1))
		}
		return cmd.Root().FlagErrorFunc()(cmd, err)
	})
	return cmd
}

func workOperands(cmd *cobra.Command, args []string) error {
	switch dashes := cmd.ArgsLenAtDash(); {
	case dashes == 0:
		args = nil
	case dashes != 1 && len(args) > 1:
		return newMissingDashesError(args[1])
	}
	return cli.Operands("NAME", "PROGRAM")(cmd, args[:min(2, len(args))])
}

func newMissingDashesError(word string) error {
	return cli.Usage("write -- before the program, as in tundish work night --queue jobs -- ./job.sh", "unexpected argument %q", word)
}

// checkProgram returns an error unless a word names a program that can be run.
func checkProgram(word string) error {
	_, err := exec.LookPath(word)
	if err == nil {
		return nil
	}
	info, statErr := os.Stat(word)
	isFile := statErr == nil && !info.IsDir()
	switch {
	case isFile && errors.Is(err, fs.ErrPermission):
		return cli.Usage("allow that with chmod +x", "the file %q may not be run", word)
	case isFile:
		return cli.Usage("write ./"+word+" for the file in this folder", "there is no program %q on the PATH", word)
	case strings.Contains(word, " "):
		return cli.Usage("give each argument as a word of its own, or use sh -c", "there is no program %q", word)
	}
	return cli.Usage("install it, or write its whole path", "there is no program %q", word)
}

// work adds the process's surroundings to the options, and runs the jobs.
func work(ctx context.Context, env *cli.Env, options runner.Options) error {
	settings, _, err := env.Configuration()
	if err != nil {
		return err
	}
	options.KeepAwake = settings.Watch.AwakeLimit()
	options.Stdout, options.Stderr, options.Note, options.CommandLine = env.Stdout, env.Stderr, env.Note, env.CommandLine
	options.Person = cmp.Or(env.Notifications().As, env.Sessions().Person())
	options.StartNotifier = func(ctx context.Context) { startNotifierFor(ctx, env, options.Person) }

	ctx, stop := cli.UntilSignalOrHangup(ctx, runner.ShutdownTime)
	defer stop()
	return env.WithService(ctx, service.Server, func(s *service.Service) error {
		if options.Queue != "" {
			env.NoteIfQueueMissing(ctx, s.Inbox, options.Queue)
		}
		return cli.ExitBySignal(runner.Run(ctx, s, options))
	})
}
