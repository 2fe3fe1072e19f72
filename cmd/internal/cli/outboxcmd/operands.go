package outboxcmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
)

// searchPageSize is how many prompts a search by id holds in memory at once.
const searchPageSize = 100

// promptOperands checks the operands of a command that takes [WORKSPACE SESSION] ID.
func promptOperands(cmd *cobra.Command, args []string) error {
	if len(args) <= 1 {
		return cli.Operands("ID")(cmd, args)
	}
	return cli.Operands("WORKSPACE", "SESSION", "ID")(cmd, args)
}

// locatePrompt returns the prompt that the operands [WORKSPACE SESSION] ID name. Ids are
// unique, so for an id alone it finds the workspace and the session in the outbox
// (OUT-16.13).
func locatePrompt(ctx context.Context, service *outbox.Service, args []string) (workspace, session, id string, err error) {
	if len(args) == 3 {
		return args[0], args[1], args[2], nil
	}

	const anyStatus = ""
	for after := int64(0); ; {
		entries, err := service.ListSome(ctx, anyStatus, after, searchPageSize)
		if err != nil {
			return "", "", "", err
		}
		for _, entry := range entries {
			if entry.ID == args[0] {
				return entry.WorkspaceID, entry.SessionID, entry.ID, nil
			}
			after = entry.Seq
		}
		if len(entries) < searchPageSize {
			return "", "", "", &domain.Error{
				Code:   domain.NotFound,
				Text:   fmt.Sprintf("the outbox has no prompt with the id %q", domain.Shorten(args[0])),
				Remedy: "tundish outbox list shows the ids of undelivered prompts",
			}
		}
	}
}
