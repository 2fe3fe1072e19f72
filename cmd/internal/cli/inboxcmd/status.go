package inboxcmd

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
)

// Status returns the command tundish status.
func Status(env *cli.Env) *cobra.Command {
	var all, watch bool
	cmd := cli.ReadOnly(&cobra.Command{
		Use:   "status",
		Short: "Show your agents, their pull requests and what needs you",
		Long: `On a terminal, show a one-screen overview. It starts with anything that needs
your attention and the command to run next, followed by a row for each agent and
pull request. It also explains why unread mail hasn't woken a session. If you've
set up workers or queues, they are listed next, with the number of jobs that are
done, running, waiting, retrying and dead, and the age of the oldest unfinished
job.

You are identified by TUNDISH_AS, or by your login name if that isn't set. --all
shows everything, including sessions, subscriptions and leases.

When piped, or with --json, print one line for each subscriber of each
subscription. The line contains the subscriber's position, unread items (before
filtering), next due time, unreported counts, dead letters and last filter
error.

In that format, --all first lists whatever needs attention, with suggested
commands. It also adds lines for subscriptions (with the slowest subscriber's
lag in items and seconds), leases (up to 1,000 per subscription), dead letters
(up to 100 per subscription) and queues (with their scheduled items). With
--json, lines of the kind "branch" show what each watched branch is waiting for.`,
		Example: "  tundish status\n  tundish status --watch\n  tundish status --all\n  tundish status --json",
		Args:    cli.Operands(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if watch && !env.Tabular() {
				return cli.Usage("leave it out, or run tundish follow", "--watch needs a terminal, and does not go with --json")
			}
			return env.WithService(cmd.Context(), service.Command, func(s *service.Service) error {
				if watch {
					return watchStatus(cmd.Context(), env, s, all)
				}
				if err := env.NoteAbsent(cmd.Context()); err != nil {
					return err
				}
				if env.Tabular() {
					text, err := statusText(cmd.Context(), env, s, all)
					env.Print("%s", text) // after an error, the parts that could be read
					return err
				}
				if all {
					return printOverview(cmd.Context(), env, s)
				}
				return printBindings(cmd.Context(), env, s)
			})
		},
	})
	cmd.Flags().BoolVar(&watch, "watch", false, "on a terminal: refresh whenever something changes; q quits")
	cmd.Flags().BoolVar(&all, "all", false, "also print subscriptions, leases, dead letters and queues")
	cmd.Flags().BoolVar(&env.JSON, "json", false, "print one JSON object per line")
	return cmd
}

// printBindings prints the status in the format for scripts: one line for each subscriber of each
// subscription. Problems that need attention go to standard error.
func printBindings(ctx context.Context, env *cli.Env, s *service.Service) error {
	bindings, err := s.Bindings(ctx)
	if err != nil {
		return err
	}

	for _, b := range bindings {
		printBinding(env, b)
	}
	noteBroken(env, bindings)
	noteFindings(env, s.AllSourceFindings())

	// Each step below prints the findings that it could read before it returns its error.
	aboutBuilds, err := service.BuildFindings(ctx, s.Builds)
	noteFindings(env, aboutBuilds)
	if err != nil {
		return err
	}

	slow, err := s.SlowItemFindings(ctx)
	noteRemedies(env, slow)
	if err != nil {
		return err
	}

	blockers, err := s.WakeFindings(ctx)
	noteRemedies(env, blockers)
	return err
}

// noteFindings prints a note for each finding, first for those without a Remedy.
func noteFindings(env *cli.Env, findings []service.Finding) {
	for _, finding := range findings {
		if finding.Remedy == "" {
			env.Note("%s", finding.Text)
		}
	}
	noteRemedies(env, findings)
}

// noteRemedies prints a note for each finding whose Remedy is set. It skips findings that only
// suggest a command (WAKE-9).
func noteRemedies(env *cli.Env, findings []service.Finding) {
	for _, finding := range findings {
		if finding.Remedy != "" {
			env.Note("%s; %s", finding.Text, finding.Remedy)
		}
	}
}

func printBinding(env *cli.Env, b service.Binding) {
	env.PrintResult(b,
		"%s\t%s\tqueue=%s\tcursor=%d\tunread=%d\tnext_at=%d\tdropped=%d\terrors=%d\tparked=%d\tlast_error=%s\n",
		b.Subscription, b.Subscriber, domain.Escape(b.Queue), b.Cursor, b.Unread, b.NextAt,
		b.Counts.Dropped, b.Counts.Errors, b.Counts.Parked, statusError(b.BindingStatus))
}

// statusError returns a subscription's error as a quoted JSON string.
func statusError(b app.BindingStatus) string {
	if b.Broken != "" {
		return cli.Quoted(b.Broken)
	}
	return cli.Quoted(b.LastError)
}

// noteBroken prints a note for each subscription whose rules cannot be used (PULL-10).
func noteBroken(env *cli.Env, bindings []service.Binding) {
	lastNoted := ""
	for _, b := range bindings {
		if b.Broken != "" && b.Subscription != lastNoted {
			lastNoted = b.Subscription
			env.Note("the rules of %s cannot be used: %s", b.Subscription, strings.TrimSpace(b.Broken))
		}
	}
}
