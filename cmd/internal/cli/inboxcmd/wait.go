package inboxcmd

import (
	"context"
	"sync"
	"time"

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
		Long: `Wait until the equivalent pull would deliver an item, and then exit with 0
without delivering it. Exits with 1 on timeout.

If WHO receives jobs through a hook that has no session, such as --hook text, a
job ends the wait only when WHO holds fewer jobs than the subscription's
--limit.

If the database doesn't exist yet, the command waits for it to be created. If
the database exists but the subscription doesn't, the command fails.`,
		Example: `  tundish wait builds --as reviewer && tundish pull builds --as reviewer
  tundish wait --due --as reviewer --timeout 10m`,
		Args: cli.Operands("[NAME]"),
		RunE: func(cmd *cobra.Command, args []string) error {
			request, err := flags.buildRequest(env, cmd, args)
			if err != nil {
				return err
			}
			ctx, afterLook := cmd.Context(), func() {}
			if cmd.Flags().Changed("timeout") {
				given, err := cli.DurationFlag("timeout", flags.timeout)
				if err != nil {
					return err
				}
				late := &domain.Error{Code: domain.Deadline, Text: "nothing to deliver came within " + flags.timeout}
				var cancel context.CancelFunc
				ctx, afterLook, cancel = withWaitTimeout(ctx, env.Begun, given, late)
				defer cancel()
			}
			return env.WithService(ctx, service.Command, func(s *service.Service) error { return wait(ctx, env, s, request, afterLook) })
		},
	})
	cmd.Flags().BoolVar(&flags.due, "due", false, "wait for an item in any of the subscriber's subscriptions that are due")
	cmd.Flags().StringVar(&flags.as, "as", "", "the subscriber `WHO`")
	cmd.Flags().StringVar(&flags.timeout, "timeout", "", "give up after this `DURATION`, such as 400ms or 10m")
	env.AddJSON(cmd)
	flags.maxBytes = defaultMaxBytes
	return cmd
}

// firstLookTime is how long a server may take for the first check of a wait, even if its timeout is shorter.
const firstLookTime = time.Second

// withWaitTimeout returns a context that ends with the cause late when the timeout is over. Until afterLook is called, it
// lasts at least firstLookTime, so that a wait does not report that nothing came before it has checked (WAIT-1.2).
func withWaitTimeout(ctx context.Context, begun time.Time, timeout time.Duration, late error) (_ context.Context, afterLook, cancel func()) {
	ctx, stop := context.WithDeadlineCause(ctx, begun.Add(max(timeout, firstLookTime)), late)
	if timeout >= firstLookTime {
		return ctx, func() {}, stop
	}

	ctx, end := context.WithCancelCause(ctx)
	afterLook = sync.OnceFunc(func() { time.AfterFunc(time.Until(begun.Add(timeout)), func() { end(late) }) })
	return ctx, afterLook, stop
}

// wait waits until a pull would deliver something (WAIT-1). It calls afterLook after each check.
func wait(ctx context.Context, env *cli.Env, s *service.Service, request app.Pull, afterLook func()) error {
	request.Control.CountsLeasesLikeLastPull = true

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
		afterLook()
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
