package inboxcmd

import (
	"context"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/domain/forges"
	"github.com/tundish-go/tundish/internal/lib/stdio"
)

// wakeSession waits for mail, and wakes the session with it. It returns at once if the session is
// not interactive (WAKE-5).
func wakeSession(ctx context.Context, env *cli.Env, w *session.WakeHook) error {
	settings, _, err := env.Configuration()
	if err != nil {
		return err
	}
	w.NotifiedName = settings.Notify.As

	if w.Host.Sessions.WakesByStderr {
		if w.Host.ModeOf(env.Getenv) == host.Unstated {
			if cli.IsTerminal(env.Stdin) {
				env.Note("%s runs this command in a hook; there is no session to wake here", w.Host.Title)
			}
			return nil
		}
		w.Out = &stdio.Output{File: env.Stderr} // the host shows all of standard error to the agent
		restore, err := env.MuteNotes()
		if err != nil {
			return err
		}
		defer restore()
	}
	waiter, err := env.Sessions().StartWaiter(ctx, w)
	if err != nil || waiter == nil {
		return err
	}
	return waitToWake(ctx, env, w.Host, waiter)
}

// waitToWake waits until the waiter has woken the session, or the session has ended.
func waitToWake(ctx context.Context, env *cli.Env, agentHost host.Host, waiter *session.Waiter) error {
	waitCtx := ctx
	// A new waiter or the host's plugin may tell this one to end. Catch that request, so that this process is not
	// killed in the middle of a wake-up: it prints the mail, marks it as delivered, and exits to wake the session.
	if printsMail := agentHost.Sessions.Notify == nil; printsMail {
		var stop func()
		waitCtx, stop = cli.UntilSignal(ctx)
		defer stop()
		waitCtx, stop = process.UntilEnd(waitCtx)
		defer stop()
	}

	err := env.WithService(ctx, service.Waker, func(s *service.Service) error {
		return s.Wait(waitCtx, func(_ context.Context, reopened bool) (app.Step, error) {
			if reopened && !env.Absent(ctx) {
				_ = s.Inbox.OpenMailbox(ctx, waiter.Subscriber) // otherwise the first sender would be told that the agent is unknown
			}
			return waiter.ProbeInbox(ctx, s.Inbox, reopened)
		})
	})

	switch {
	case waiter.Printed:
		return cli.Exit(host.ExitWithMail)
	case waitCtx.Err() != nil:
		return nil
	}
	return err
}

// waitsIn returns the function with which a hook or a waiter finds what its session waits for.
func waitsIn(env *cli.Env) session.WaitsFunc {
	return func(ctx context.Context, in *app.Internal, sessions *session.Registry, s *session.Record, since int64) (session.Waits, error) {
		settings, _, _ := env.Configuration() // the inbox was opened with it
		watched := &builds.Builds{
			Inbox: in, Sessions: sessions, Now: env.Clock.Now,
			Trust:          func() []string { return settings.Watch.Trust },
			WatchedServers: func() forges.Servers { return settings.Watch.Hosts },
		}
		return service.WaitsOf(ctx, watched, s, since)
	}
}
