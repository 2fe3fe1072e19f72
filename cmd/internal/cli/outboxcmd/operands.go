package outboxcmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/domain/prompts"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	rules "github.com/tundish-go/tundish/domain/outbox"
)

// promptOperands checks the operands of a command that takes [WORKSPACE SESSION] ID.
func promptOperands(cmd *cobra.Command, args []string) error {
	if len(args) <= 1 {
		return cli.Operands("ID")(cmd, args)
	}
	return cli.Operands("WORKSPACE", "SESSION", "ID")(cmd, args)
}

// locatePrompt returns the undelivered prompt that the operands [WORKSPACE SESSION] ID name (OUT-16.13).
func locatePrompt(ctx context.Context, box openedOutbox, args []string) (service.Prompt, error) {
	id := args[len(args)-1]
	prompt, found, err := box.view.FindPrompt(ctx, id)
	switch e := prompt.Entry; {
	case err != nil:
		return prompt, err
	case len(args) == 3 && (!found || e.WorkspaceID != args[0] || e.SessionID != args[1]):
		return prompt, newNotInSessionError(args[0], args[1], id)
	case !found:
		return prompt, newUnknownIDError(id)
	case e.Status == outbox.StatusDelivered:
		return prompt, &domain.Error{Code: domain.NotFound, Text: "prompt " + e.ID + " has already been delivered", Remedy: "nothing is left to do"}
	}
	return prompt, nil
}

// findShownPrompt returns the prompt that the operands of outbox show name, even if it has left the outbox. After a
// workspace and a session, the client's id has precedence over the prompt's own (ASK-7.4).
func findShownPrompt(ctx context.Context, view service.OutboxView, args []string) (service.Prompt, error) {
	if len(args) == 1 {
		prompt, found, err := view.FindPrompt(ctx, args[0])
		if err == nil && !found {
			err = newUnknownIDError(args[0])
		}
		return prompt, err
	}

	lane, id := rules.Lane{Workspace: args[0], Session: args[1]}, args[2]
	prompt, found, err := view.FindPromptByClientID(ctx, lane, id)
	// A client's UUID also has the form of a long short id, and the search for one reads all ids.
	mayBeOwnID := prompts.IsWholeID(id) || len(id) == prompts.ShortIDLength
	if err == nil && !found && mayBeOwnID {
		prompt, found, err = view.FindPrompt(ctx, id)
	}
	if err != nil || found && prompt.Entry.Lane() == lane {
		return prompt, err
	}
	return prompt, &domain.Error{
		Code: domain.NotFound, Text: fmt.Sprintf("the outbox knows no prompt with the id %q in session %s of %s", id, lane.Session, lane.Workspace),
		Remedy: "it was never accepted, or it was delivered or dismissed and then forgotten; tundish outbox list shows the undelivered prompts",
	}
}

func newUnknownIDError(id string) error {
	if !prompts.IsWholeID(id) && !prompts.IsShortID(id) {
		return &domain.Error{
			Code: domain.NotFound, Text: fmt.Sprintf("the id %q is malformed", domain.Shorten(id)),
			Remedy: fmt.Sprintf("an id begins with ob_; give all of it, or its last %d characters, as tundish outbox list shows them", prompts.ShortIDLength),
		}
	}
	return &domain.Error{
		Code: domain.NotFound, Text: fmt.Sprintf("the outbox knows no prompt with the id %q", domain.Shorten(id)),
		Remedy: "it may have been dismissed, or delivered and then forgotten; tundish outbox list shows the undelivered prompts",
	}
}

func newNotInSessionError(workspace, session, id string) error {
	return &domain.Error{
		Code: domain.NotFound, Text: "session " + session + " of " + workspace + " has no prompt " + id,
		Remedy: "tundish outbox list names them",
	}
}
