package inboxcmd

import (
	"context"
	"fmt"
	"os"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/agent"
	"github.com/tundish-go/tundish/internal/cli"
	"github.com/tundish-go/tundish/internal/session"
	"github.com/tundish-go/tundish/internal/stdio"
)

// wakeSession waits for mail, and wakes the session with it. It returns at once where
// nobody sits in front of the session (WAKE-5).
func wakeSession(ctx context.Context, env *cli.Env, host agent.Host, flags wakeFlags, every time.Duration) error {
	_, database, err := env.Configuration()
	if err != nil {
		return err
	}
	folder, out := session.Folder(env.Local(database)), env.Out
	s := session.Wakeable{Host: host.Name, Subscriber: flags.as, Process: flags.process, ID: flags.session}
	switch host.Name {
	case "claude-code":
		if !interactive(env) {
			if cli.IsTerminal(env.Stdin) {
				env.Note("Claude Code runs this command in a hook; there is no session to wake here")
			}
			return nil // claude -p would wait for its hooks
		}
		s.ID = env.Getenv("CLAUDE_CODE_SESSION_ID")
		_, _ = fmt.Sscan(env.Getenv("CLAUDE_PID"), &s.Process)
		// The agent reads standard error: nothing but mail may be there.
		out = &stdio.Output{File: env.Stderr}
		restore, err := mute(env)
		if err != nil {
			return err
		}
		defer restore()
	case "codex":
		if flags.process == 0 {
			return startForCodex(env, folder)
		}
	}
	if s.Process == 0 {
		s.Process = os.Getppid()
	}
	registration, ok, err := session.Register(folder, s)
	if err != nil || !ok {
		return err
	}
	waiter := &session.Waiter{Registration: registration, Only: flags.only, Every: every, Now: env.Clock.Now, Sleep: time.Sleep}
	if host.Name == "codex" {
		notifyCodex(waiter, flags.transcript)
		return waitToWake(ctx, env, waiter, true)
	}
	waiter.HostRuns = func() bool { return session.Runs(s.Process) && out.HasReader() }
	waiter.Wake = func(ctx context.Context, in *app.Inbox) (bool, error) {
		pulled, err := in.Pull(ctx, wakePull(env, host, flags.as), out)
		return pulled.Delivered > 0, err
	}
	return waitToWake(ctx, env, waiter, false)
}

// interactive reports whether a hook of Claude Code runs in the interactive program.
func interactive(env *cli.Env) bool { return env.Getenv("CLAUDE_CODE_ENTRYPOINT") == "cli" }

// mute discards notes until restore is called.
func mute(env *cli.Env) (restore func(), err error) {
	before := env.Stderr
	nowhere, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		return nil, &domain.Error{Code: domain.IO, Text: os.DevNull + " cannot be opened", Err: err}
	}
	env.Stderr = nowhere
	return func() {
		env.Stderr = before
		_ = nowhere.Close()
	}, nil
}

// waitToWake waits until the session was woken. With stays, it continues for as long as
// the host runs.
func waitToWake(ctx context.Context, env *cli.Env, waiter *session.Waiter, stays bool) error {
	woke := false
	look := func(in *app.Inbox, reopened bool) (Step, error) {
		if reopened && !env.Absent(ctx) {
			_ = in.OpenMailbox(ctx, waiter.Subscriber) // else the first message does it, and takes the agent for unknown
		}
		next, err := waiter.Look(ctx, in, reopened)
		switch {
		case next == session.Soon:
			return Soon, err
		case next == session.Left, next == session.Woke && !stays:
			woke = next == session.Woke
			return Done, err
		}
		return Rest, err
	}
	if err := runWakeLoop(ctx, env, look); err != nil || !woke {
		return err
	}
	return cli.Exit(agent.WokeMail)
}

// wakePull is the pull that wakes a session: its text says itself that it is mail.
func wakePull(env *cli.Env, host agent.Host, who string) app.Pull {
	size := host.MaxBytes - agent.LeadBytes(who)
	return app.Pull{
		Due: true, Subscriber: who, MaxBytes: size, ItemsOnly: true, Program: shownProgram(env, size),
		Form: func(plan inbox.Plan) ([]byte, error) { return hookText(agent.Event{Form: agent.Text}, who, plan), nil },
	}
}

// startForCodex starts a process that waits for the mail of a session of Codex, since
// Codex waits for its hooks. The process ends with the one that the user sees.
func startForCodex(env *cli.Env, folder string) error {
	told := session.ReadCodex(&boundedInput{file: env.Stdin, left: hookInputBytes, until: time.Now().Add(hookInputTime)})
	if told.Session == "" {
		return nil
	}
	waits, err := session.Wakeables(folder)
	if err != nil {
		return err
	}
	process, ok := session.Codex(os.Getpid(), told.Folder, waits)
	if !ok {
		return nil
	}
	more := []string{"--process", fmt.Sprint(process), "--session", told.Session, "--transcript", told.Transcript}
	return session.Detach(append(env.Args[:len(env.Args):len(env.Args)], more...))
}

// notifyCodex lets a waiter send notices to a session of Codex when it is idle.
func notifyCodex(waiter *session.Waiter, transcript string) {
	waiter.HostRuns = func() bool { return session.Runs(waiter.Process) }
	waiter.Idle = func() bool { return session.CodexIdle(transcript, time.Now()) }
	waiter.Wake = func(ctx context.Context, _ *app.Inbox) (bool, error) {
		return session.NotifyCodex(ctx, waiter.Registration)
	}
}
