package inboxcmd

import (
	"encoding/json"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/cli"
)

// Show returns the command tundish show.
func Show(env *cli.Env) *cobra.Command {
	cmd := cli.ReadOnly(&cobra.Command{
		Use:     "show ID",
		Short:   "Print one item as JSON",
		Long:    "Print one item as indented JSON, with its acks.",
		Example: "  tundish show 17",
		Args:    cli.Operands("ID"),
		RunE: func(cmd *cobra.Command, args []string) error {
			var tags Tags
			id, err := tags.ID(args[0])
			if err != nil {
				return err
			}
			return env.WithInbox(cmd.Context(), func(in *app.Inbox) error {
				if err := tags.Check(cmd.Context(), in); err != nil {
					return err
				}
				item, err := in.Item(cmd.Context(), id)
				if domain.CodeOf(err) == domain.NotFound && env.Absent(cmd.Context()) {
					return &domain.Error{Code: domain.NotFound, Text: fmt.Sprintf("there is no item %d", id), Err: env.NoDatabase()}
				}
				if err != nil {
					return err
				}
				if env.JSON {
					return env.PrintRaw(item.JSON())
				}
				text := env.EscapeJSON(item.JSON())
				if !json.Valid(text) {
					return &domain.Error{
						Code: domain.Corrupt, Text: fmt.Sprintf("the payload of item %d is not JSON", id),
						Remedy: "tundish check finds other damage",
					}
				}
				env.PrintIndented(text)
				return nil
			})
		},
	})
	cmd.Flags().BoolVar(&env.JSON, "json", false, "print it on one line")
	return cmd
}
