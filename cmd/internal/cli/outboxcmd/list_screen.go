package outboxcmd

import (
	"context"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/domain/prompts"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/ports/storage"
)

// printListScreen prints one row for each prompt, and each cause once for each workspace (OUT-22.6).
func printListScreen(ctx context.Context, env *cli.Env, box openedOutbox, workspace, session string) error {
	table := cli.Table{Head: []string{"ID", "WORKSPACE", "SESSION", "STATE", "AGE", "PROMPT"}, Prose: []int{5}}
	type workspaceCause struct{ workspace, cause string }
	isShown, hasTrouble := map[workspaceCause]bool{}, false
	_, err := box.view.Walk(ctx, storage.EntryQuery{Workspace: workspace, Session: session}, func(p service.DiagnosedPrompt) {
		table.Rows = append(table.Rows, []string{
			domain.Escape(prompts.ShortID(p.ID)), domain.Escape(p.WorkspaceID), domain.Escape(p.SessionID), p.State.Word(),
			humanize.Short(max(0, env.Clock.Now().Unix()-p.AcceptedAt.Unix())), strings.Clone(cli.Excerpt(p.Text)),
		})
		var notes []string
		if key := (workspaceCause{p.WorkspaceID, p.ShortCause()}); p.Cause != "" && !isShown[key] {
			isShown[key], notes = true, []string{domain.Escape(key.cause)}
		}
		table.Notes = append(table.Notes, notes)
		hasTrouble = hasTrouble || p.Trouble() != ""
	})
	if err != nil {
		return err
	}

	env.PrintTable(table)
	switch {
	case hasTrouble:
		env.Print("\nFor what to do, run %s\n", domain.Escape(env.CommandLine("outbox", "status")))
	case len(table.Rows) > 0, noteUnknownWorkspace(ctx, env, box, workspace):
	case session != "":
		env.Note("session %q of workspace %q has no prompts", session, workspace)
	default:
		env.Print("No prompts are waiting.\n")
	}
	return nil
}
