package inboxcmd

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain"
)

// explainNotFound adds the likely cause to a pull's "not found" error: there is no database, or the
// subscriber's name is mistyped (MSG-6). If the user gave no name and has never had mail, it prints
// a note and returns nil (NAME-6). Hooks do not call it.
func explainNotFound(cmd *cobra.Command, env *cli.Env, request app.Pull, err error) error {
	missing, ok := errors.AsType[*domain.Error](err)
	if !ok || missing.Code != domain.NotFound {
		return err
	}

	ctx := cmd.Context()
	if request.Due && !cmd.Flags().Changed("as") {
		env.Note("No mail for %s yet.", request.Subscriber)
		return env.WithInbox(ctx, func(*app.Internal) error { return env.NoteAbsent(ctx) })
	}

	absent := false
	var names []string
	_ = env.WithInbox(ctx, func(in *app.Internal) error { // without names there is no hint
		absent = env.Absent(ctx)
		if absent || !request.Due {
			return nil
		}
		bindings, err := in.Status(ctx)
		if err != nil {
			return err
		}

		for _, b := range bindings {
			names = append(names, b.Subscriber)
		}
		return nil
	})

	if absent {
		text := missing.Text + ", and there is no database at " + cli.Label(env.Database)
		return &domain.Error{Code: domain.NotFound, Text: text, Remedy: missing.Remedy}
	}

	name := domain.Similar(request.Subscriber, names)
	if name == "" {
		return err
	}
	return &domain.Error{Code: missing.Code, Text: missing.Text, Err: missing.Err, Remedy: "did you mean " + name + "?"}
}
