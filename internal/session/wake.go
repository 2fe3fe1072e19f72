package session

import (
	"context"
	"io"
	"os"
	"slices"
	"strconv"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/agent"
)

// Waking is a hook that waits for mail.
type Waking struct {
	Hook
	Only        []string      // the subscriptions whose items wake the session; nil for all
	Every       time.Duration // between wake-ups for items that are no messages (WAKE-6)
	EagerRoutes bool          // the news of the session's branch wakes it as a message does
	Program     string        // begins the commands in texts
	Args        []string      // of this process
	Now         func() time.Time
	Out         Output // gets the mail, unless the host is notified
}

// Output is a pipe to the host.
type Output interface {
	io.Writer
	HasReader() bool
}

// Wake makes this process the waiter of a hook's session. It returns nil if there is nothing
// to wait for: nobody attends the session, or another process waits (WAKE-4, WAKE-5).
func (r *Registry) Wake(ctx context.Context, w *Waking) (waiter *Waiter, err error) {
	if w.Input.Subagent {
		return nil, nil
	}
	s, err := r.Identify(ctx, &w.Hook)
	if err != nil || s.Name == "" || s.headless {
		return nil, err
	}
	if w.Host.Sessions.Notify != nil && w.Process == 0 {
		return nil, detach(ctx, w, s)
	}
	if s.process == 0 {
		s.process = os.Getppid()
	}
	wakeable := s.wakeable()
	wakeable.ID = w.Input.Session
	registration, ok, err := Register(r.path(waitersFolder, ""), wakeable)
	if err != nil || !ok {
		return nil, err
	}
	return &Waiter{Registration: registration, registry: r, hook: w, session: s, sleep: time.Sleep}, nil
}

// detach starts a process that waits in place of a hook. It ends with the terminal's process.
func detach(ctx context.Context, w *Waking, s *Record) error {
	if p, _ := processOf(s.process); !p.interactive(w.Host) {
		return nil
	}
	return Detach(ctx, slices.Concat(w.Args, []string{"--process", strconv.Itoa(s.process), "--session", s.conversation, "--transcript", s.trace}))
}

// print wakes the session with its mail. It reports false if another session has taken it.
func (w *Waiter) print(ctx context.Context, in *app.Inbox) (bool, error) {
	p := w.pull(w.wants)
	p.MaxBytes, p.Program = w.hook.Host.MaxBytes-agent.LeadBytes(p.Subscriber), w.hook.Program
	p.Form = func(plan inbox.Plan) ([]byte, error) { return []byte(mailText(p.Subscriber, plan)), nil }
	pulled, err := in.Pull(ctx, p, w.hook.Out)
	return pulled.Delivered > 0, err
}

// notify sends a notice to a conversation. If that is a new one, its first hook must find this session.
func (w *Waiter) notify(ctx context.Context, conversation string) error {
	if conversation != w.session.conversation {
		_ = w.registry.update(ctx, w.session, func(_ context.Context, s *Record) error { // or else the hook guesses
			s.notified = conversation
			return nil
		})
	}
	return w.hook.Host.Sessions.Notify(ctx, conversation, w.session.trace)
}
