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
