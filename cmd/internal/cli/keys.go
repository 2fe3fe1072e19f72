package cli

import (
	"context"
	"errors"
	"strings"
	"syscall"

	"golang.org/x/term"
)

// ErrQuit is the cause of a context that q or Ctrl-D has ended.
var ErrQuit = errors.New("the user has quit")

// Keys lets a person end a command with a single key. It switches the terminal to raw mode, in which
// nothing may be printed.
type Keys struct {
	env   *Env
	saved *term.State // nil unless the terminal is in raw mode
}

// UntilQuit returns a context that ends when q, Ctrl-C or Ctrl-D is typed while the keys listen. If
// standard input is not a terminal, they never do. The goroutine that reads them cannot be stopped, so
// the process must end after the command.
func (env *Env) UntilQuit(ctx context.Context) (context.Context, *Keys) {
	if !IsTerminal(env.Stdin) {
		return ctx, &Keys{}
	}

	ctx, quit := context.WithCancelCause(ctx)
	go func() {
		for typed := make([]byte, 64); ; {
			n, err := env.Stdin.Read(typed)
			switch keys := string(typed[:n]); {
			case strings.Contains(keys, "\x03"): // in raw mode, Ctrl-C sends no signal
				quit(signalError(syscall.SIGINT))
			case strings.ContainsAny(keys, "qQ\x04"):
				quit(ErrQuit)
			case err == nil:
				continue
			}
			return
		}
	}()
	return ctx, &Keys{env: env}
}

// Listen makes keys arrive without Enter.
func (k *Keys) Listen() {
	if k.env != nil && k.saved == nil {
		k.saved, _ = term.MakeRaw(int(k.env.Stdin.Fd())) // on failure, q needs an Enter
	}
}

// Restore undoes Listen.
func (k *Keys) Restore() {
	if k.saved != nil {
		_ = term.Restore(int(k.env.Stdin.Fd()), k.saved) // it fails only if the terminal is gone
		k.saved = nil
	}
}
