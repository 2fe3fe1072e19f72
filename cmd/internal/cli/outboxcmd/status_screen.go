package outboxcmd

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/domain/prompts"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
)

const usualColumns, usualRows = 80, 24 // of a terminal

// printStatusScreen prints the troubles for a person. Unless all is set, they take at most two screens
// (OUT-22.5).
func printStatusScreen(ctx context.Context, env *cli.Env, box openedOutbox, all bool) error {
	survey, err := box.view.Survey(ctx, "")
	if err != nil {
		return err
	}

	size, groups := env.ScreenSize(), survey.Groups()
	maxRows := 2 * max(size.Rows, usualRows)
	limit := len(groups)
	if !all {
		limit = min(limit, maxRows/2) // a group takes at least two rows
	}

	for ; ; limit-- {
		text := size.Wrap("", service.OutboxSummary(survey)) + groupsText(env, prompts.Pick(groups, limit))
		if omitted := len(groups) - limit; omitted > 0 {
			text += fmt.Sprintf("\n… %d more with --all\n", omitted)
		}
		if all || limit <= 1 || countRows(text, cmp.Or(size.Columns, usualColumns)) < maxRows {
			env.Print("%s", text)
			return nil
		}
	}
}

// countRows returns how many rows a text takes at most, if the terminal breaks its long lines.
func countRows(text string, columns int) (rows int) {
	for line := range strings.Lines(text) {
		rows += max(1, (len(line)-len("\n")+columns-1)/columns)
	}
	return rows
}

func groupsText(env *cli.Env, groups []prompts.Group) string {
	var b strings.Builder
	size, lastHeading := env.ScreenSize(), ""
	for _, group := range groups {
		heading := "WAITING"
		if group.NeedsUser() {
			heading = "NEEDS YOU"
		}
		if heading != lastHeading {
			b.WriteString("\n" + env.Bold(heading) + "\n")
			lastHeading = heading
		}

		b.WriteString(size.Wrap("  ", domain.Escape(service.GroupTitle(group))))
		if group.Cause != "" {
			b.WriteString(size.Wrap("    ", domain.Escape(group.ShortCause())))
		}
		b.WriteString(stepsText(env, "    ", group.Steps))
	}
	return b.String()
}

// stepsText returns advice as lines. A command is not wrapped, so that it can be copied.
func stepsText(env *cli.Env, indent string, steps []prompts.Step) string {
	var b strings.Builder
	for _, step := range steps {
		b.WriteString(env.ScreenSize().Wrap(indent, domain.Escape(step.Text)))
		if step.Command != nil {
			b.WriteString(indent + "  " + domain.Escape(env.CommandLine(step.Command...)) + "\n")
		}
	}
	return b.String()
}
