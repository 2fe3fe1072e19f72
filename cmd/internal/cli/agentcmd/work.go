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
	"github.com/tundish-go/tundish/internal/lib/address"
)

const (
	workFileExample  = "tundish work --file TODO.md -- claude -p 'Do this job:'"
	workQueueExample = "tundish work shop --queue shop -- ./agent.sh"
)

const workHelp = `Run PROGRAM once for each task in a file, or for each job in the subscription
NAME, one at a time until none are left. To work in parallel, run this command
in several worktrees.

With --file, each unchecked Markdown checkbox is a task. If the file has no
checkboxes, each non-blank line is a task, except that a .md file without
checkboxes is rejected. With --sections, each heading that has an unchecked
checkbox under it is a task. If you run the command again, it runs only the
unfinished tasks. tundish never modifies the file. Each file gets its own queue,
which is called NAME if you specify one.

The program receives the job on standard input, as plain text if the job is a
string and as JSON otherwise. TUNDISH_ITEM and TUNDISH_ATTEMPT contain the job's
id and attempt number. If the program runs tundish itself, it must pass --db and
--config again.

An agent treats each job as a prompt from you, so anyone who can edit the file
or publish to the queue can give the agent instructions.

If the program exits with 0, the job is done, and the end of its output is saved
as the note that "tundish list" shows. If it exits with 75, or if an agent
reports a usage limit or an outage, the job returns to the queue and this
command pauses. Any other failure uses up one of the job's attempts. Ctrl-C
stops the program and returns its job to the queue.

With --commit, a job is done only if it changed something, --check passes and
git accepts the commit. After a failed check, a crash or a timeout, the next
attempt continues with the same files. Work that is left unfinished is saved to
a branch under unfinished/. The check and your git hooks run code that the agent
wrote, outside the agent's sandbox. If a git hook rejects the job's first line
as a commit subject, the agent isn't started.

Exits with 1 if any dead letters remain, or after three consecutive jobs fail.
For more information, run "tundish docs jobs".`

// workFlags has the flags of work.
type workFlags struct {
	runner.Options
	file, timeout        string
	isDryRun, bySections bool
}

// Work returns the command tundish work.
func Work(env *cli.Env) *cobra.Command {
	var flags workFlags
	cmd := &cobra.Command{
		Use:   "work [NAME] [--file FILE | --queue QUEUE] -- PROGRAM [ARG...]",
		Short: "Run a program for each job",
		Long:  workHelp,
		Example: `  tundish work --file TODO.md --dry-run
  ` + workFileExample + `
  tundish work --file TODO.md --commit --check 'make test' -- ./agent.sh
  tundish work thumbnails --queue uploads --follow --timeout 5m -- ./resize.sh`,
		Args: workOperands,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := flags.complete(cmd, args); err != nil {
				return err
			}
			return work(cmd.Context(), env, flags.Options, flags.isDryRun)
		},
	}

	cmd.Flags().StringVar(&flags.file, "file", "", "run the unfinished tasks in this `FILE`")
	cmd.Flags().BoolVar(&flags.bySections, "sections", false, "treat each heading in the file as one task, with its checkboxes as steps")
	cmd.Flags().BoolVar(&flags.isDryRun, "dry-run", false, "list the file's tasks and their states without running them")
	cmd.Flags().StringVar(&flags.Queue, "queue", "", "create the subscription for this `QUEUE` if it is missing")
	cmd.Flags().StringVar(&flags.Subscriber, "as", runner.DefaultSubscriber, "lease jobs as the subscriber `WHO`")
	cmd.Flags().StringVar(&flags.timeout, "timeout", "2h", "fail a job after this `DURATION`")
	cmd.Flags().BoolVar(&flags.Follows, "follow", false, "wait for new jobs when none are left")
	cmd.Flags().BoolVar(&flags.KeepsGoing, "keep-going", false, "keep going after three consecutive jobs fail")
	cmd.Flags().BoolVar(&flags.Commits, "commit", false, "create a git commit for each job, and move failed work to a branch")
	cmd.Flags().StringVar(&flags.Check, "check", "", "commit a job only if this shell `COMMAND` succeeds")
	cmd.Flags().BoolVar(&flags.SkipsHookTrial, "no-hook-trial", false, "don't test commit messages against your git hooks in advance")

	cmd.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		operands := cmd.Flags().Args()
		if hasProgram := len(operands) > 1 || len(operands) == 1 && flags.file != "" && checkProgram(operands[0]) == nil; hasProgram {
			return newMissingDashesError(cmd, operands[min(1, len(operands)-1)]) // the flag is probably the program's
		}
		return cmd.Root().FlagErrorFunc()(cmd, err)
	})
	return cmd
}

// complete adds the operands and the file to the options, and checks them.
func (f *workFlags) complete(cmd *cobra.Command, args []string) (err error) {
	var names []string
	if names, f.Command = splitAtDashes(cmd, args); len(names) > 0 {
		f.Subscription, f.IsNamed = names[0], true
	}
	switch hasCheck := cmd.Flags().Changed("check"); {
	case hasCheck && !f.Commits:
		return cli.Usage("add --commit, which undoes the work that fails it", "--check needs --commit")
	case hasCheck && strings.TrimSpace(f.Check) == "":
		return cli.Usage("give it a command, as in --check 'make test', or leave it out", "--check is empty")
	case f.SkipsHookTrial && !f.Commits:
		return cli.Usage("add --commit, or leave it out", "--no-hook-trial needs --commit")
	}

	f.OtherFlags = otherFlags(cmd)
	f.Timeout, err = cli.DurationFlag("timeout", f.timeout)
	switch {
	case cmd.Flags().Changed("file"):
		err = cmp.Or(err, addFile(&f.Options, f.file, f.bySections))
	case cmd.Flags().Changed("queue"):
		err = cmp.Or(err, inbox.CheckQueue(f.Queue))
	}
	if err := cmp.Or(err, inbox.CheckSubscription(f.Subscription), inbox.CheckSubscriber(f.Subscriber)); err != nil || f.isDryRun {
		return err
	}
	return checkProgram(f.Command[0])
}

// splitAtDashes returns the operands before and after "--". program is nil if it is missing.
func splitAtDashes(cmd *cobra.Command, args []string) (names, program []string) {
	if dashes := cmd.ArgsLenAtDash(); dashes >= 0 && dashes < len(args) {
		return args[:dashes], args[dashes:]
	}
	return args, nil
}

func workOperands(cmd *cobra.Command, args []string) error {
	switch dashes := cmd.ArgsLenAtDash(); {
	case cmd.Flags().Changed("file"):
		return checkFileOperands(cmd, args)
	case cmd.Flags().Changed("dry-run"):
		return cli.Usage("add --file FILE, or see a queue's jobs with tundish list QUEUE", "--dry-run lists only the tasks of a file")
	case cmd.Flags().Changed("sections"):
		return cli.Usage("add --file FILE, or leave out --sections", "--sections says how to read a file of tasks")
	case dashes == 0:
		args = nil
	case dashes != 1 && len(args) > 1:
		return newMissingDashesError(cmd, args[1])
	case len(args) == 1:
		return cli.Usage("write it after --, as in "+workQueueExample, "PROGRAM is missing: it gets each job on standard input")
	}
	return cli.Operands("NAME", "PROGRAM")(cmd, args[:min(2, len(args))])
}

func newMissingDashesError(cmd *cobra.Command, word string) error {
	example := workQueueExample
	if cmd.Flags().Changed("file") {
		example = workFileExample
	}
	return cli.Usage("write -- before the program, which gets each job on standard input, as in "+example, "unexpected argument %q", word)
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
func work(ctx context.Context, env *cli.Env, options runner.Options, isDryRun bool) error {
	settings, database, err := env.Configuration()
	if err != nil {
		return err
	}
	options.KeepAwake, options.IsOnServer = settings.Watch.AwakeLimit(), address.Is(database)
	if !options.IsOnServer {
		options.Database = database
	}
	options.Stdout, options.Stderr, options.Note, options.CommandLine = env.Stdout, env.Stderr, env.Note, env.CommandLine
	options.IsOnTerminal = env.IsScreen(env.Stderr)
	if isDryRun {
		return listTasks(ctx, env, options)
	}
	options.RecordEvent = env.Sessions().RecordRunEvent
	options.Person = cmp.Or(env.Notifications().As, env.Sessions().Person())
	options.StartNotifier = func(ctx context.Context) { startNotifierFor(ctx, env, options.Person) }

	ctx, stop := cli.UntilSignalOrHangup(ctx, runner.ShutdownTime)
	defer stop()
	return env.WithService(ctx, service.Server, func(s *service.Service) error {
		if options.Queue != "" && options.File == nil {
			env.NoteIfQueueMissing(ctx, s.Inbox, options.Queue)
		}
		return cli.ExitBySignal(runner.Run(ctx, s, options))
	})
}
