package inboxcmd

import (
	"fmt"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/service"
)

// TimeFlags holds the flags --delay, --at and --expires, which publish and send share.
type TimeFlags struct{ delay, at, expires string }

// Define adds the flags to a command. verb and noun say what it does, such as "publish" and "item".
func (f *TimeFlags) Define(cmd *cobra.Command, verb, noun string) {
	action := verb + " the " + noun
	cmd.Flags().StringVar(&f.delay, "delay", "", action+" after this `DURATION`, such as 90s or 2h")
	cmd.Flags().StringVar(&f.at, "at", "", action+" at this `TIME`: RFC 3339, a local time such as '2026-01-31 09:30', or @ and Unix seconds")
	cmd.Flags().StringVar(&f.expires, "expires", "", "do not deliver the "+noun+" after this `DURATION`, or after this time")
}

// Parse returns when a message becomes an item of its queue, and when it expires.
func (f *TimeFlags) Parse(cmd *cobra.Command) (release, expires inbox.When, err error) {
	given := cmd.Flags().Changed
	switch {
	case given("delay") && given("at"):
		return release, expires, cli.Usage("give one of them", "--delay and --at were both given")
	case given("delay"):
		release.In, err = parseDurationFlag("delay", f.delay)
	case given("at"):
		release.At, err = inbox.ParseTimeIn(f.at, time.Local)
		err = withFlagName("at", err)
	}
	if err == nil && given("expires") {
		expires, err = inbox.ParseWhenIn(f.expires, time.Local)
		err = withFlagName("expires", err)
	}
	return release, expires, err
}

type scheduledJSON struct {
	Scheduled int64    `json:"scheduled"`
	Duplicate bool     `json:"duplicate"`
	Notes     []string `json:"notes,omitempty"` // as on standard error
}

// printScheduled prints the number of a scheduled item (TIME-1).
func printScheduled(env *cli.Env, message app.Message, published service.Published) error {
	number := published.Scheduled
	env.PrintResult(scheduledJSON{Scheduled: number, Duplicate: published.Duplicate, Notes: published.Notes}, "scheduled %d\n", number)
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
		Long: `Cancel an item or a message that was scheduled with --delay or --at, and free its
--dedupe id. An item that has already been published is unaffected.`,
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
