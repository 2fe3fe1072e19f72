package inboxcmd

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/domain/localtime"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// TimeFlags holds the flags --delay, --at and --expires, which publish and send share.
type TimeFlags struct{ delay, at, expires string }

// Define adds the flags to a command. verb and noun say what it does, such as "publish" and "item".
func (f *TimeFlags) Define(cmd *cobra.Command, verb, noun string) {
	action := verb + " the " + noun
	cmd.Flags().StringVar(&f.delay, "delay", "", action+" after this `DURATION`, such as 90s or 2h")
	cmd.Flags().StringVar(&f.at, "at", "", action+" at this `TIME`: a local time such as 17:00 or '2026-01-31 09:30', RFC 3339, or @ and Unix seconds")
	cmd.Flags().StringVar(&f.expires, "expires", "", "stop delivering the "+noun+" after this `DURATION`, or at a given time")
}

// Parse returns when a message becomes an item of its queue, and when it expires.
func (f *TimeFlags) Parse(env *cli.Env, cmd *cobra.Command) (release, expires inbox.When, err error) {
	times := localtime.Parser{Zone: time.Local, Now: func() (int64, error) { return env.Now(cmd.Context()) }}
	given := cmd.Flags().Changed
	switch {
	case given("delay") && given("at"):
		return release, expires, cli.Usage("give one of them", "--delay and --at were both given")
	case given("delay"):
		release.In, err = parseDurationFlag("delay", f.delay)
	case given("at"):
		release.At, err = times.Release(f.at)
		err = withFlagName("at", err)
	}
	if err == nil && given("expires") {
		expires, err = times.Expiry(f.expires, release)
		err = withFlagName("expires", err)
	}
	return release, expires, err
}

// DescribeTimes returns how a terminal confirms the times of what was just stored, such as ", due Jan 2 17:00 CET (in 3
// hours)". It returns "" if no time was given, or if the output is for a program (TIME-1).
func DescribeTimes(ctx context.Context, env *cli.Env, in *app.Internal, release, expires inbox.When) (text string) {
	if hasTimes := release != (inbox.When{}) || expires != (inbox.When{}); !hasTimes || !env.Tabular() {
		return ""
	}
	now, err := in.Now(ctx)
	if err != nil {
		return "" // it is stored all the same
	}
	if at := release.From(now); at != 0 {
		text = ", due " + humanize.Moment(at, time.Unix(now, 0))
	}
	if at := expires.From(now); at != 0 {
		text += ", expires " + humanize.Moment(at, time.Unix(now, 0))
	}
	return text
}

// listScheduled prints the scheduled items and the periodic jobs, the soonest first (TIME-9). If notesCut is set, it
// says when the limit has left some out.
func listScheduled(ctx context.Context, env *cli.Env, in *app.Internal, request app.List, notesCut bool) error {
	waiting, err := in.ListScheduled(ctx, request.Queue, request.Limit)
	if err != nil {
		return err
	}
	periodic, err := in.ListPeriodic(ctx, request.Queue)
	if err != nil {
		return err
	}

	hasMorePeriodic := request.Limit >= 0 && int64(len(periodic)) > request.Limit
	if hasMorePeriodic {
		periodic = periodic[:request.Limit]
	}
	if env.Tabular() && len(waiting)+len(periodic) == 0 && request.Limit != 0 && !env.Absent(ctx) {
		env.Note("there are no scheduled items to list")
	}

	now := time.Unix(in.Time().Unix(), 0)
	if env.Tabular() {
		printScheduledTables(env, waiting, periodic, now)
	} else if err := printScheduledLines(env, waiting, periodic, now); err != nil {
		return err
	}

	if notesCut && (hasMorePeriodic || hasMoreScheduled(ctx, in, request)) {
		noteCutList(env, "next", request.Limit)
	}
	return nil
}

// hasMoreScheduled reports whether --limit has left out scheduled items. It returns false after an error.
func hasMoreScheduled(ctx context.Context, in *app.Internal, request app.List) bool {
	waiting, err := in.ListScheduled(ctx, request.Queue, request.Limit+1)
	return err == nil && int64(len(waiting)) > request.Limit
}

// printScheduledLines prints the list for a program. Scripts count those lines and pass their numbers to unschedule, so
// periodic jobs are only notes (TIME-9.5).
func printScheduledLines(env *cli.Env, waiting []inbox.Scheduled, periodic []app.PeriodicJob, now time.Time) error {
	for _, m := range waiting {
		if err := env.PrintRaw(app.ScheduledJSON(m)); err != nil {
			return err
		}
	}
	if isNoteParsed(env) {
		return nil
	}

	_ = env.Flush() // so that the notes follow the list; the command's last flush reports an error
	for _, job := range periodic {
		if job.IsExpected {
			env.Note("the periodic job %q of the queue %q runs next at %s", job.Key, job.Queue, humanize.Moment(job.At, now))
		} else {
			env.Note("the periodic job %q of the queue %q may have stopped. %s", job.Key, job.Queue, service.ExplainPeriodic(job, now))
		}
	}
	return nil
}

func printScheduledTables(env *cli.Env, waiting []inbox.Scheduled, periodic []app.PeriodicJob, now time.Time) {
	env.PrintTable(scheduledTable(waiting, now))
	if len(waiting) > 0 && len(periodic) > 0 {
		env.Print("\n")
	}
	env.PrintTable(periodicTable(periodic, now))
}

func periodicTable(periodic []app.PeriodicJob, now time.Time) cli.Table {
	t := cli.Table{Head: []string{"PERIODIC JOB", "QUEUE", "NEXT RUN", "LAST RUN"}}
	for _, job := range periodic {
		next, last := humanize.Moment(job.At, now), "never"
		var notes []string
		if !job.IsExpected {
			next, notes = "unknown", []string{service.ExplainPeriodic(job, now)}
		}
		if job.PublishedAt != 0 {
			last = humanize.Distance(job.PublishedAt, now.Unix())
		}
		t.Rows = append(t.Rows, []string{domain.Escape(job.Key), domain.Escape(job.Queue), next, last})
		t.Notes = append(t.Notes, notes)
	}
	return t
}

func scheduledTable(waiting []inbox.Scheduled, now time.Time) cli.Table {
	t := cli.Table{Head: []string{"NUMBER", "DUE", "QUEUE"}}
	for _, m := range waiting {
		about := service.Summary(m.Payload)
		if message, isMessage := inbox.ParseMessage(m.Queue, m.Payload); isMessage {
			about = message.From + ": " + humanize.OneLine(message.Text, service.MaxSummary)
		}
		t.Rows = append(t.Rows, []string{strconv.FormatInt(m.Number, 10), humanize.Moment(m.At, now), domain.Escape(m.Queue)})
		t.Notes = append(t.Notes, []string{domain.Escape(about)})
	}
	return t
}

type scheduledJSON struct {
	Scheduled int64    `json:"scheduled"`
	Duplicate bool     `json:"duplicate"`
	Notes     []string `json:"notes,omitempty"` // as on standard error
}

// printScheduled prints the number of a scheduled item, followed by times, which is from DescribeTimes (TIME-1).
func printScheduled(env *cli.Env, message app.Message, published service.Published, times string) error {
	number := published.Scheduled
	env.PrintResult(scheduledJSON{Scheduled: number, Duplicate: published.Duplicate, Notes: published.Notes}, "scheduled %d%s\n", number, times)
	env.Notes(published.Notes)
	if published.Duplicate {
		env.Note("duplicate: %s was published to %s before, and is scheduled as number %d", dedupeFlag(message), message.Queue, number)
	}
	return env.FlushStored(fmt.Sprintf("the item waits for its time under number %d", number), "publish")
}

// Unschedule returns the command tundish unschedule.
func Unschedule(env *cli.Env) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "unschedule NUMBER",
		Short: "Cancel a scheduled item",
		Long: `Cancel an item or message that was scheduled with --delay or --at, and free its
--dedupe id for reuse. This has no effect on an item that has already been
published.`,
		Example: "  tundish unschedule 3",
		Args:    cli.Operands("NUMBER"),
		RunE: func(cmd *cobra.Command, args []string) error {
			number, err := strconv.ParseInt(args[0], 10, 64)
			if err != nil || number < 1 {
				return cli.Usage("list --scheduled shows the numbers", "%q is not the number of a scheduled item", domain.Shorten(args[0]))
			}

			return env.WithService(cmd.Context(), service.Command, func(s *service.Service) error {
				if err := env.RequireDatabase(cmd.Context()); err != nil {
					return err
				}
				if err := s.Unschedule(cmd.Context(), number); err != nil {
					return err
				}
				env.PrintResult(unscheduledJSON{number}, "unscheduled %d\n", number)
				return nil
			})
		},
	}

	env.AddJSON(cmd)
	return cmd
}

type unscheduledJSON struct {
	Unscheduled int64 `json:"unscheduled"`
}
