package inboxcmd

import (
	"context"
	"fmt"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/cli"
)

// timeoutVariable has the time limit that a hook runner gives its handlers, in
// milliseconds.
const timeoutVariable = "GAFF_TIMEOUT_MS"

// fallbackTimeout is used if the variable has no valid value.
const fallbackTimeout = 300 * time.Millisecond

// timeLimit is the time limit of a pull (PULL-11).
type timeLimit struct {
	isSet  bool
	length time.Duration
	source string // what set it, for messages
}

// pullTimeLimit returns the shorter limit of the environment and the flag.
func pullTimeLimit(env *cli.Env, flag string, set bool) (timeLimit, error) {
	limit := environmentLimit(env)
	if !set {
		return limit, nil
	}
	given, err := cli.DurationFlag("timeout", flag)
	if err != nil {
		return limit, err
	}
	if !limit.isSet || given < limit.length {
		limit = timeLimit{isSet: true, length: given, source: "--timeout " + flag}
	}
	return limit, nil
}

func environmentLimit(env *cli.Env) timeLimit {
	text := env.Getenv(timeoutVariable)
	if text == "" {
		return timeLimit{}
	}
	by := timeoutVariable + "=" + text
	given, ok := inbox.ParseMilliseconds(text)
	if !ok {
		env.Note("%s is not a number of milliseconds; tundish uses %d ms", by, fallbackTimeout.Milliseconds())
		given = fallbackTimeout
	}
	return timeLimit{isSet: true, length: given, source: by}
}

// usable is the time until the commit. The rest is for the exit of the process.
func (l timeLimit) usable() time.Duration {
	return l.length - min(l.length/4, 100*time.Millisecond)
}

// withDeadline returns a context that ends when the usable time is over. Its cause names the
// variable or flag that set the limit.
func (l timeLimit) withDeadline(ctx context.Context, begun time.Time) (context.Context, context.CancelFunc) {
	if !l.isSet {
		return ctx, func() {}
	}
	return context.WithDeadlineCause(ctx, begun.Add(l.usable()), l.cause())
}

// checkExpired returns an error if the usable time is over.
func (l timeLimit) checkExpired(begun time.Time) error {
	if !l.isSet || time.Since(begun) < l.usable() {
		return nil
	}
	return &domain.Error{Code: domain.Deadline, Text: "the time limit is too short for a pull", Err: l.cause(), Remedy: "raise the limit"}
}

func (l timeLimit) cause() error {
	return fmt.Errorf("%s leaves %v until the commit", l.source, l.usable())
}
