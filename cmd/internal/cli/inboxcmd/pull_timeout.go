package inboxcmd

import (
	"context"
	"fmt"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/migration"
)

// timeoutVariable is the environment variable in which the hook runner gaff passes its time limit,
// in milliseconds.
const timeoutVariable = "GAFF_TIMEOUT_MS"

// fallbackTimeout is used if the variable has no valid value.
const fallbackTimeout = 300 * time.Millisecond

// timeLimit is the time limit of a pull (PULL-11).
type timeLimit struct {
	isSet  bool
	length time.Duration
	source string // the flag or variable that set the limit, for messages
}

// pullTimeLimit returns the shorter of the limits from the environment and from --timeout. flag is
// the value of --timeout, and set says whether it was given.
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
	source := timeoutVariable + "=" + text
	given, ok := inbox.ParseMilliseconds(text)
	if !ok {
		env.Note("%s is not a number of milliseconds; tundish uses %d ms", source, fallbackTimeout.Milliseconds())
		given = fallbackTimeout
	}
	return timeLimit{isSet: true, length: given, source: source}
}

// usable returns the part of the limit within which the pull must commit. The rest is reserved for
// the process to exit.
func (l timeLimit) usable() time.Duration {
	return l.length - min(l.length/4, 100*time.Millisecond)
}

// withDeadline returns a context that ends at begun plus l.usable(), or ctx itself if no limit is
// set. The context's cause names the flag or variable that set the limit.
func (l timeLimit) withDeadline(ctx context.Context, begun time.Time) (context.Context, context.CancelFunc) {
	if !l.isSet {
		return ctx, func() {}
	}
	return context.WithDeadlineCause(ctx, begun.Add(l.usable()), l.cause())
}

// migrationPolicy limits the migration of an earlier release's file to what fits into the limit (HOOK-10.1). A third of
// the time is left for the pull, or for starting the migration in the background.
func (l timeLimit) migrationPolicy(begun time.Time) migration.Policy {
	if !l.isSet {
		return migration.Policy{}
	}
	return migration.Policy{MaxBytes: rules.MaxMigrationBytes(l.usable()), Deadline: begun.Add(l.usable() / 3 * 2)}
}

// checkExpired returns an error if a limit is set and l.usable() has passed since begun.
func (l timeLimit) checkExpired(begun time.Time) error {
	if !l.isSet || time.Since(begun) < l.usable() {
		return nil
	}
	return &domain.Error{Code: domain.Deadline, Text: "the time limit is too short for a pull", Err: l.cause(), Remedy: "raise the limit"}
}

func (l timeLimit) cause() error {
	return fmt.Errorf("%s leaves %v until the commit", l.source, l.usable())
}
