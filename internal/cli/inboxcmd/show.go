package inboxcmd

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/internal/service"
)

// Show returns the command tundish show.
func Show(env *cli.Env) *cobra.Command {
	cmd := cli.ReadOnly(&cobra.Command{
		Use:   "show ID",
		Short: "Print one item",
		Long: `Print one item as indented JSON, with its acks. On a terminal, a message or news
of a branch is printed as text, unless you pass --json.

On a terminal and with --json, "states" says what became of a job in each
subscription with --share one: waiting, running, retrying, done, dead or skipped.`,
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
				item, err := in.Job(cmd.Context(), id)
				if domain.CodeOf(err) == domain.NotFound && env.Absent(cmd.Context()) {
					return &domain.Error{Code: domain.NotFound, Text: fmt.Sprintf("there is no item %d", id), Err: env.NoDatabase()}
				}
				if err != nil {
					return err
				}
				if env.JSON {
					return env.PrintRaw(item.JSON())
				}
				if mail := service.TextOf(item.Item); mail != "" && env.Tabular() && !env.IsInAgent() {
					printMail(env, item.Item, mail)
					return nil
				}
				if !env.Tabular() {
					item.States = nil // scripts compare this output (LIB-11.3)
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
	cmd.Flags().BoolVar(&env.JSON, "json", false, "print JSON on one line")
	return cmd
}

// printMail prints the text of an item for a person, below a line that says where it is from (CMD-0.9).
func printMail(env *cli.Env, item inbox.Item, text string) {
	heading := fmt.Sprint("mail ", item.ID)
	message, isMessage := inbox.ParseMessage(item.Queue, item.Payload)
	if isMessage {
		heading += " from " + message.From
	}
	if to := inbox.MailboxOwner(item.Queue); to != "" {
		heading += " to " + to
	}
	now := env.Clock.Now().Local()
	heading += ", " + humanize.Clock(cmp.Or(message.SentAt, item.CreatedAt), now)
	if message.DueAt != 0 {
		heading += ", due " + humanize.Clock(message.DueAt, now)
	}
	if message.Re != 0 {
		heading += fmt.Sprint(", answers mail ", message.Re)
	}

	env.Print("%s\n\n", env.Bold(domain.Escape(heading)))
	for line := range strings.Lines(text) {
		line = strings.ReplaceAll(strings.TrimRight(line, "\r\n"), "\t", "    ")
		env.Print("%s\n", domain.Escape(line))
	}
}
