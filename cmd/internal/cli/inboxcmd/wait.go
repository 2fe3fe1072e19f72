package inboxcmd

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
)

// Wait returns the command tundish wait.
func Wait(env *cli.Env) *cobra.Command {
	var flags pullFlags
	cmd := cli.ReadOnly(&cobra.Command{
		Use:   "wait [NAME | --due] --as WHO",
		Short: "Wait until there is something to pull",
		Long: `Wait until the equivalent pull would deliver an item, then exit 0 without
delivering it. Exit 1 on timeout.

If the database does not exist yet, wait for it. If it exists but lacks the
subscription, that is an error.`,
		Example: `  tundish wait builds --as reviewer && tundish pull builds --as reviewer
  tundish wait --due --as reviewer --timeout 10m`,
		Args: cli.Operands("[NAME]"),
		RunE: func(cmd *cobra.Command, args []string) error {
			request, err := flags.buildRequest(env, cmd, args)
			if err != nil {
				return err
			}
			ctx := cmd.Context()
			if cmd.Flags().Changed("timeout") {
				given, err := cli.DurationFlag("timeout", flags.timeout)
				if err != nil {
					return err
				}
				late := &domain.Error{Code: domain.Deadline, Text: "nothing to deliver came within " + flags.timeout}
				var cancel context.CancelFunc
				ctx, cancel = context.WithDeadlineCause(ctx, env.Begun.Add(given), late)
				defer cancel()
			}
			return env.WithService(ctx, service.Command, func(s *service.Service) error { return wait(ctx, env, s, request) })
		},
	})
	cmd.Flags().BoolVar(&flags.due, "due", false, "wait for any subscription of the subscriber that is due")
	cmd.Flags().StringVar(&flags.as, "as", "", "the subscriber `WHO`")
	cmd.Flags().StringVar(&flags.timeout, "timeout", "", "give up after this `DURATION`, such as 400ms or 10m")
	env.AddJSON(cmd)
	flags.maxBytes = defaultMaxBytes
	return cmd
}

// wait waits until a pull would deliver something (WAIT-1).
func wait(ctx context.Context, env *cli.Env, s *service.Service, request app.Pull) error {
	var watcher *app.Watcher
	notedSkips := skipNotes{}
	result := waitJSON{Subscription: request.Subscription, Subscriber: request.Subscriber}
	err := s.Wait(ctx, func(ctx context.Context, reopened bool) (next app.Step, err error) {
		if reopened {
			if watcher, err = s.Inbox.Watch(request); err != nil {
				return app.Rest, err
			}
		}

		pending, err := watcher.Look(ctx)
		notedSkips.note(env, pending.Skipped)
		result.Items = pending.Items
		switch {
		case err != nil:
			return app.Rest, err
		case pending.Items > 0:
			return app.Done, nil
		case pending.Partial:
			return app.Soon, nil
		}
		return app.Rest, nil
	})

	result.Deliverable = err == nil
	if env.JSON && (err == nil || domain.CodeOf(err) == domain.Deadline) {
		env.PrintJSON(result)
	}
	return err
}

// skipNotes is the set of subscriptions that have already been reported as skipped, so that a
// command that pulls repeatedly reports each of them only once.
type skipNotes map[string]bool

func (noted skipNotes) note(env *cli.Env, skipped []app.Skip) {
	for _, skip := range skipped {
		if !noted[skip.Subscription] {
			noted[skip.Subscription] = true
			noteSkip(env, skip)
		}
	}
}

type waitJSON struct {
	Subscription string `json:"subscription,omitempty"` // empty with --due
	Subscriber   string `json:"subscriber"`
	Deliverable  bool   `json:"deliverable"`
	Items        int64  `json:"items"` // how many the next pull would deliver
}
