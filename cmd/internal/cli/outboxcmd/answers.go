package outboxcmd

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/domain/prompts"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/ports/storage"
)

// printAnswer prints a sentence on a terminal. Otherwise it is [cli.Env.PrintResult] (OUT-22.7).
func printAnswer(env *cli.Env, sentence string, value any, format string, args ...any) {
	if env.Tabular() {
		env.Print("%s", env.ScreenSize().WrapAdvice("", "  ", domain.Escape(sentence)))
	} else {
		env.PrintResult(value, format, args...)
	}
}

func countPrompts(n int) string { return humanize.Count(int64(n), "prompt") }

// noteUnknownWorkspace tells a person if a workspace has no prompts and is not parked, and reports whether it
// has. It leaves errors to the command itself.
func noteUnknownWorkspace(ctx context.Context, env *cli.Env, box openedOutbox, workspace string) bool {
	if workspace == "" || !env.Tabular() {
		return false
	}
	own, err := box.view.Walk(ctx, storage.EntryQuery{Workspace: workspace, Limit: 1, HeadsOnly: true}, nil)
	if err != nil || slices.Contains(own.Workspaces(), workspace) {
		return false
	}

	workspaceOfSession := ""
	all, err := box.view.Walk(ctx, storage.EntryQuery{HeadsOnly: true}, func(p service.DiagnosedPrompt) {
		if p.SessionID == workspace {
			workspaceOfSession = p.WorkspaceID
		}
	})
	if err != nil {
		return false
	}

	guess := ""
	if workspaceOfSession != "" {
		guess = fmt.Sprintf("; that is a session of the workspace %q", workspaceOfSession)
	} else if similar := domain.Similar(workspace, all.Workspaces()); similar != "" {
		guess = "; did you mean " + similar + "?"
	}
	env.Note("workspace %q has no prompts%s", workspace, guess)
	return true
}

// refuse returns an error whose remedy is the advice for a prompt. On a terminal it prints both itself, so
// that each command has a line of its own.
func refuse(env *cli.Env, code domain.Code, text string, prompt service.Prompt) error {
	steps := prompt.Diagnose().Steps
	if len(steps) == 0 {
		steps = []prompts.Step{{Text: prompt.Explain()}}
	}
	if env.Tabular() && env.IsScreen(env.Stderr) {
		env.Note("%s", text)
		fmt.Fprintf(env.Stderr, "%s", stepsText(env, "", steps))
		return cli.Silent(&domain.Error{Code: code, Text: text})
	}
	clauses := make([]string, len(steps))
	for i, step := range steps {
		clauses[i] = strings.ToLower(step.Text[:1]) + strings.TrimSuffix(step.Text[1:], ".")
		if step.Command != nil {
			clauses[i] += " " + env.CommandLine(step.Command...)
		}
	}
	return &domain.Error{Code: code, Text: text, Remedy: strings.Join(clauses, "; ")}
}

// refuseBusy is like refuse, for a prompt that a worker has taken.
func refuseBusy(env *cli.Env, prompt service.Prompt) error {
	id := prompt.Entry.ID
	if prompt.Diagnose().State == prompts.WorkerLost {
		return refuse(env, domain.Claimed, "prompt "+id+" has lost its worker", prompt)
	}
	lease := prompt.Survey.Leases[prompt.Entry.Lane()]
	if lease.EntryID != id {
		return &domain.Error{Code: domain.Claimed, Text: "prompt " + id + " is being sent or verified", Remedy: "try again"}
	}
	age := max(0, prompt.Survey.Now.Sub(lease.Acquired)).Truncate(time.Second)
	return &domain.Error{
		Code: domain.Claimed, Text: "prompt " + id + " is being sent or verified by " + lease.Owner + " for " + age.String(),
		Remedy: "try again when that has ended",
	}
}
