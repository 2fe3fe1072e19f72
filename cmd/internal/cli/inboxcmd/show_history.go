package inboxcmd

import (
	"fmt"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// printHistory prints a job's failures in one subscription for a person (ACK-4.8). Unless postponedAgainAt is 0, the last
// failure stands for several postponements, the latest at that time.
func printHistory(env *cli.Env, history inbox.History, postponedAgainAt int64) {
	if len(history) == 0 {
		return
	}
	env.Print("  History:\n")
	now := env.Clock.Now().Local()
	for i, f := range history {
		isLast := i == len(history)-1
		when, what := humanize.Clock(f.At, now), f.Kind.Word()
		if isLast && postponedAgainAt != 0 {
			when, what = when+" to "+humanize.Clock(postponedAgainAt, now), what+" repeatedly"
		}
		heading := fmt.Sprintf("%s, attempt %d: %s", when, f.Attempt, what)
		if f.Owner != "" {
			heading += " (" + f.Owner + ")"
		}
		env.PrintParagraph("    ", heading)
		if f.Error != "" && f.Kind != inbox.LeaseLost {
			env.PrintParagraph("      ", humanize.OneLine(f.Error, len(f.Error)))
		}

		if !isLast && history[i+1].Number > f.Number+1 {
			env.Print("    (%s not kept)\n", humanize.Count(history[i+1].Number-f.Number-1, "failure"))
		}
		if f.RoundEnded && (isLast || history[i+1].Round != f.Round) {
			env.Print("    (then it started afresh)\n")
		}
	}
}

// printHistoryLines prints each failure as JSON on its own line.
func printHistoryLines(env *cli.Env, history inbox.History) error {
	for _, entry := range history.Entries() {
		if err := env.PrintRaw([]byte(domain.JSON(entry))); err != nil {
			return err
		}
	}
	return nil
}

// withGivenReasons returns an item as a pipe gets it without --json. Scripts compare that output, whose failures have
// only the reasons that workers gave (ACK-4.6).
func withGivenReasons(item app.ItemView) app.ItemView {
	item.Failures = slices.DeleteFunc(slices.Clone(item.Failures), func(f inbox.Failure) bool {
		return f.Kind == inbox.LeaseLost || f.Error == inbox.NoReasonText
	})
	return item
}
