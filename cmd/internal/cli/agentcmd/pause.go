package agentcmd

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Pause returns the command tundish pause.
func Pause(env *cli.Env) *cobra.Command {
	var lift bool
	var subscription string
	cmd := &cobra.Command{
		Use:   "pause [DURATION | --lift] [NAME | --subscription NAME]",
		Short: "Pause wake-ups or a job subscription",
		Long: `Stop mail from waking sessions for a DURATION such as 30m, 1h or 2d, starting
now. The pause applies to all your sessions on this machine or, if you pass
NAME, only to those with that name or role. Either way, it also covers sessions
that you start later.

During a pause, mail is still delivered with prompts and tool calls, but it
doesn't extend a turn. A paused session keeps its current jobs but doesn't take
new ones. When the pause expires or you lift it, any waiting mail wakes its
session. A new pause can extend an existing one, but never shortens it.

With --subscription, pause a job subscription instead, on all machines. No
worker, pull or hook receives its jobs until you run the same command with
--lift. Running jobs finish normally, and new jobs wait.

With no arguments, list the current pauses.`,
		Example: "  tundish pause 1h\n  tundish pause 30m app.claude\n  tundish pause --lift\n  tundish pause --subscription shipping",
		Args: func(cmd *cobra.Command, args []string) error {
			if lift {
				return cli.Operands("[NAME]")(cmd, args)
			}
			return cli.Operands("[DURATION]", "[NAME]")(cmd, args)
		},
		ValidArgsFunction: completeSessionNames(env),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if _, env.Database, err = env.Configuration(); err != nil {
				return err
			}

			operands := append(args, "", "") // a missing operand is empty
			switch {
			case len(args) > 0 && args[len(args)-1] == "":
				return cli.Usage("leave it out, or give a value", "an argument is empty")
			case cmd.Flags().Changed("subscription"):
				return pauseSubscription(cmd.Context(), env, subscription, !lift, args)
			case lift:
				return liftPause(cmd.Context(), env, operands[0])
			case len(args) == 2 && !startsWithDigit(args[0]) && startsWithDigit(args[1]): // NAME DURATION
				return beginPause(cmd.Context(), env, operands[1], operands[0])
			case len(args) > 0:
				return beginPause(cmd.Context(), env, operands[0], operands[1])
			}
			mayHoldJobs := notePausedSubscriptions(cmd.Context(), env)
			pauses := env.Sessions().Pauses(time.Now())
			if len(pauses) == 0 && !mayHoldJobs {
				env.Note("nothing is paused; to stop wake-ups for an hour, run %s", env.CommandLine("pause", "1h"))
			}
			printPauses(env, pauses)
			return nil
		},
	}
	cmd.Flags().BoolVar(&lift, "lift", false, "end the pause for NAME, or for all sessions")
	cmd.Flags().StringVar(&subscription, "subscription", "", "stop delivering jobs from the subscription `NAME` until --lift")
	cmd.Flags().BoolVar(&env.JSON, "json", false, "print one JSON object for each pause")
	return cmd
}

func startsWithDigit(text string) bool { return strings.IndexAny(text, "0123456789") == 0 }

func beginPause(ctx context.Context, env *cli.Env, duration, name string) error {
	if duration == "off" {
		return cli.Usage("to end a pause, run "+env.CommandLine("pause", "--lift"), "the length of the pause: %q is not a duration", duration)
	}
	seconds, err := inbox.ParseDuration(duration)
	if err != nil && !startsWithDigit(duration) && inbox.CheckSubscription(duration) == nil {
		err = fmt.Errorf("%w; if that is a subscription, run %s", err, env.CommandLine("pause", "--subscription", duration))
	}
	if err != nil {
		return fmt.Errorf("the length of the pause: %w", err)
	}
	if strings.Trim(duration, "0123456789") == "" { // elsewhere a bare number means seconds, which is unlikely to be meant here
		return cli.Usage(fmt.Sprintf("write %dm for minutes, or %dh for hours", seconds, seconds), "the length of the pause: %q has no unit", duration)
	}

	pause, keptLonger, err := service.Pause(ctx, env.Sessions(), name, time.Duration(seconds)*time.Second, time.Now())
	if err != nil {
		return err
	}
	if keptLonger {
		env.Note("a longer pause holds already; to shorten it, first run %s", env.CommandLine(strings.Fields("pause --lift "+name)...))
	}
	printPauses(env, rules.Pauses{pause})

	// Each database has its own pauses. They are kept in files, and this asks no server, which may be down.
	return env.NoteAbsent(ctx)
}

// liftPause ends the pause of the named agent, or all pauses if name is empty. It then prints the
// remaining pauses, because one of them may still apply to that agent.
func liftPause(ctx context.Context, env *cli.Env, name string) error {
	lifted, err := env.Sessions().LiftPause(ctx, name, time.Now())
	if err != nil {
		return err
	}
	for _, pause := range lifted {
		env.Note("the pause of %s is lifted", cmp.Or(pause.Agent, "all sessions"))
	}
	mayHoldJobs := notePausedSubscriptions(ctx, env)
	switch {
	case len(lifted) > 0, name == "" && mayHoldJobs:
	case name == "":
		env.Note("nothing is paused")
	default:
		env.Note("%q has no pause of its own", name)
	}
	printPauses(env, env.Sessions().Pauses(time.Now()))
	return nil
}

func printPauses(env *cli.Env, pauses rules.Pauses) {
	for _, pause := range pauses {
		env.PrintResult(pause, "%s\n", service.PauseText(pause, time.Now()))
	}
}
