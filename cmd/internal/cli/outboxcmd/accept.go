package outboxcmd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/domain/prompts"
	"github.com/tundish-go/tundish/domain"
	rules "github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/ports/storage"
)

type acceptFlags struct{ id, user, model string }

func accept(env *cli.Env) *cobra.Command {
	var flags acceptFlags
	cmd := &cobra.Command{
		Use:   "accept WORKSPACE SESSION [TEXT]",
		Short: "Accept a prompt for a session and print its id",
		Long: `Accept a prompt for a session, and print its id once the prompt is on disk. The
prompt stays in the outbox until a worker ("tundish outbox run") delivers it.

WORKSPACE is any name you choose, such as a project name. SESSION identifies the
recipient, and is either an agent's name, such as app.claude, or an id that your
receiver recognizes.

If TEXT is omitted or is -, the prompt is read from standard input, and its
trailing newline is removed.

If the same --id was already used for this session, nothing is stored, and the
command prints "duplicate" with the id and state of the original prompt. A
paused workspace still accepts prompts, but the command prints a note. Exits
with 4 if the session's outbox is full.`,
		Example: `  tundish outbox accept web app.claude 'run the tests again'
  git diff | tundish outbox accept web ses_1 --id review-17 --user ann
  tundish outbox accept web ses_1 --model '{"name":"small"}' -- '-v means what?'`,
		Args:              cli.OperandsAndText("WORKSPACE", "SESSION"),
		ValidArgsFunction: completeEntries(env, 2),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			text := ""
			if len(args) == 3 && args[2] != "-" {
				text = args[2]
			} else {
				env.NoteTyping(fmt.Sprintf("the workspace is %q and the session %q; the text would be the third argument", args[0], args[1]))
				if text, err = readPrompt(env); err != nil {
					return err
				}
			}
			return withOutbox(cmd.Context(), env, func(box openedOutbox) error {
				entry, err := box.Accept(cmd.Context(), args[0], args[1], flags.user, flags.id, text, json.RawMessage(flags.model))
				isParked := err == nil && entry.Status == outbox.StatusParked
				if err = printAccepted(env, outbox.Entry{WorkspaceID: args[0], SessionID: args[1]}, entry, err); err == nil && isParked {
					noteParked(cmd.Context(), env, box, *entry)
				}
				return err
			})
		},
	}
	cmd.Flags().StringVar(&flags.id, "id", "", "your own `ID` for the prompt, used to detect and skip duplicates")
	cmd.Flags().StringVar(&flags.user, "user", "", "the `USER` who is sending the prompt")
	cmd.Flags().StringVar(&flags.model, "model", "", "a `JSON` value to pass to the receiver, such as the model to use")
	env.AddJSON(cmd)
	return cmd
}

// printAccepted prints the outcome of Service.Accept, whose results are entry and err. A duplicate
// counts as success; other errors are returned as the command's error. request holds only the
// workspace and the session, which the error names if the session's outbox is full.
func printAccepted(env *cli.Env, request outbox.Entry, entry *outbox.Entry, err error) error {
	var duplicate *outbox.Duplicate
	switch {
	case errors.As(err, &duplicate):
		differs, sentence := "", fmt.Sprintf("stored nothing, because this is a duplicate of %s (%s)", duplicate.AcceptedID, prompts.State(duplicate.State).Word())
		if duplicate.BodyDiffers {
			differs, sentence = " body differs", sentence+", although their contents differ"
		}
		printAnswer(env, sentence, acceptedJSON{duplicate.AcceptedID, duplicate.State, true, duplicate.BodyDiffers}, "duplicate %s %s%s\n", duplicate.AcceptedID, duplicate.State, differs)
		return nil
	case errors.Is(err, outbox.ErrCapped):
		return newFullLaneError(env, request)
	case domain.CodeOf(err) == domain.Invalid:
		return invalidPromptError(err)
	case err != nil:
		return err
	}

	sentence := fmt.Sprintf("accepted %s for %s in %s", entry.ID, entry.SessionID, entry.WorkspaceID)
	printAnswer(env, sentence, acceptedJSON{ID: entry.ID, Status: entry.Status}, "%s\n", entry.ID)
	return env.FlushStored("the prompt is accepted as "+entry.ID, "accept")
}

// noteParked says that a new prompt waits in a parked workspace. Prompts in doubt are a workspace's oldest, so
// it reads only a few.
func noteParked(ctx context.Context, env *cli.Env, box openedOutbox, entry outbox.Entry) {
	const oldest = 100
	because, warning := "", ""
	if entry.Reason != "" {
		because = ": " + entry.Reason
	}
	survey, err := box.view.Walk(ctx, storage.EntryQuery{Workspace: entry.WorkspaceID, Limit: oldest, HeadsOnly: true}, nil)
	if err != nil || survey.HasParkedInDoubt(entry.WorkspaceID) {
		warning = ", but older ones may then arrive twice, so first see " + env.CommandLine("outbox", "status", "--all")
	}
	env.Note("workspace %q is paused%s; its prompts wait for %s%s", entry.WorkspaceID, because, env.CommandLine("outbox", "unpark", entry.WorkspaceID), warning)
}

// invalidPromptError wraps an error about the prompt, so that its exit code differs from that of a
// usage error.
func invalidPromptError(err error) error {
	return &domain.Error{Code: domain.Payload, Text: "nothing was accepted", Err: err}
}

type acceptedJSON struct {
	ID          string `json:"id"`
	Status      string `json:"status"`
	Duplicate   bool   `json:"duplicate"`
	BodyDiffers bool   `json:"body_differs,omitempty"`
}

// newFullLaneError returns the error for a session that already has as many prompts as outbox.cap
// allows. The error's text states that limit.
func newFullLaneError(env *cli.Env, request outbox.Entry) error {
	settings, _, err := env.Configuration()
	if err != nil {
		return err
	}
	limits, err := settings.Outbox.Complete()
	if err != nil {
		return err
	}
	return fullLaneError{&domain.Error{
		Text: fmt.Sprintf("session %q of workspace %q already has %s, the limit of outbox.cap",
			domain.Shorten(request.SessionID), domain.Shorten(request.WorkspaceID), humanize.Count(int64(limits.Cap), "prompt")),
		Remedy: "dismiss one, or raise outbox.cap; if they have failed, run " + env.CommandLine("outbox", "retry", "--all", request.WorkspaceID),
	}}
}

// fullLaneError is ErrCapped with the limit and a remedy.
type fullLaneError struct{ error }

// Unwrap returns ErrCapped, which determines the exit code.
func (fullLaneError) Unwrap() error { return outbox.ErrCapped }

// readPrompt reads the prompt from standard input, and drops one trailing newline.
func readPrompt(env *cli.Env) (string, error) {
	prompt, err := env.ReadText("the prompt", rules.MaxTextBytes)
	if domain.CodeOf(err) == domain.Invalid {
		return "", invalidPromptError(err)
	}
	if err != nil {
		return "", err
	}
	if len(prompt) > rules.MaxTextBytes { // the rest was not read
		return "", &domain.Error{
			Code: domain.Payload, Text: fmt.Sprintf("nothing was accepted: the text is longer than %d bytes", rules.MaxTextBytes),
			Remedy: "shorten it, or write it to a file and send the path",
		}
	}
	return prompt, nil
}
