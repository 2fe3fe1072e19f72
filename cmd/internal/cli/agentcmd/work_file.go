package agentcmd

import (
	"cmp"
	"context"
	"strconv"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service/runner"
	"github.com/tundish-go/tundish/domain/tasks"
)

// checkFileOperands checks the command line of work --file, where NAME is optional.
func checkFileOperands(cmd *cobra.Command, args []string) error {
	names, program := splitAtDashes(cmd, args)
	flags := cmd.Flags()
	isDryRun, _ := flags.GetBool("dry-run")
	switch {
	case flags.Changed("queue"):
		return cli.Usage("leave out --queue; to name the file's queue, write tundish work NAME --file FILE", "--file and --queue were both given")
	case flags.Changed("follow"):
		return cli.Usage("leave out --follow, and repeat the command when you have added tasks", "a runner adds the tasks of a file only at its start")
	case len(names) > 1:
		return newMissingDashesError(cmd, names[1])
	case program == nil && !isDryRun:
		return cli.Usage("write it after --, as in "+workFileExample+", or add --dry-run to see the tasks",
			"PROGRAM is missing: it gets each job on standard input, and the file is never written")
	}
	return nil
}

// addFile reads the file of tasks, and gives the options its queue.
func addFile(options *runner.Options, name string, bySections bool) (err error) {
	if options.File, err = runner.ReadFile(name, bySections); err != nil {
		return err
	}
	if !options.IsNamed {
		options.Subscription = options.File.QueueName()
	}
	options.Queue = options.Subscription
	return nil
}

// otherFlags returns the given flags that say how to work, and not on what.
func otherFlags(cmd *cobra.Command) (words []string) {
	cmd.LocalNonPersistentFlags().VisitAll(func(flag *pflag.Flag) {
		switch {
		case !flag.Changed, flag.Name == "file", flag.Name == "queue":
		case flag.Value.String() == flag.NoOptDefVal:
			words = append(words, "--"+flag.Name)
		default:
			words = append(words, "--"+flag.Name+"="+flag.Value.String())
		}
	})
	return words
}

// listTasks prints each task of the file with its state and its job (TASK-4).
func listTasks(ctx context.Context, env *cli.Env, options runner.Options) error {
	return env.WithInbox(ctx, func(in *app.Internal) error {
		plan, err := runner.DryRun(ctx, in, options)
		table := cli.Table{Head: []string{"STATE", "JOB", "TASK"}, Prose: []int{2}}
		for _, step := range plan {
			if row := taskRow(step); env.Tabular() {
				table.Rows = append(table.Rows, row)
			} else {
				env.Print("%s\t%s\t%s\n", row[0], cmp.Or(row[1], "-"), row[2])
			}
		}
		if len(table.Rows) > 0 {
			env.PrintTable(table)
		}
		return err
	})
}

func taskRow(step tasks.Step) []string {
	job := ""
	if step.Job != 0 {
		job = strconv.FormatInt(step.Job, 10)
	}
	return []string{string(step.Status), job, cli.Excerpt(step.Task.Title)}
}
