package outbox

import (
	"fmt"
	"time"

	"github.com/tundish-go/tundish/domain"
)

// Config has the limits and times of an outbox. A zero field means its default.
type Config struct {
	MaxAttempts          int           // failed sends before an entry goes to error
	Cap                  int           // entries in a lane
	DedupeTTL            time.Duration // minimum time for which a client message id is remembered
	DeliveryTimeout      time.Duration // for one send
	RetryBackoff         time.Duration // before the second send; doubles
	MaxBackoff           time.Duration
	VerifyDelay          time.Duration // from an unknown outcome to the first verification
	VerifyBackoff        time.Duration // between verifications; doubles
	MaxVerifyBackoff     time.Duration
	MaxVerifyAttempts    int
	MaxTransientFailures int
	ParkedSweepInterval  time.Duration // between two sweeps of Run
	LeaseTTL             time.Duration // of a lane; it is renewed after about a third
	VerifyTimeout        time.Duration // for one verification
	ProbeTimeout         time.Duration // for one question to the ledger
	BookkeepingTimeout   time.Duration // for storing an outcome, and for one hook
	Tick                 time.Duration // between two searches for work
	Workers              int           // number of sends and verifications at once, without slow ones
}

// DefaultConfig returns the defaults.
func DefaultConfig() Config {
	c, _ := Config{}.Complete() // it has no value that could be wrong
	return c
}

// Times and numbers that are not configurable.
const (
	// PriorDelay is the pause while the receiver is still deciding about an earlier
	// attempt.
	PriorDelay = 15 * time.Second
	// AbsentGap is the minimum time between two checks that prove that a prompt is
	// absent.
	AbsentGap = 3 * time.Second
	// MaxRetryAfter is the longest pause that a receiver can ask for.
	MaxRetryAfter = time.Hour
	// MinLeaseTTL is the shortest lease. A third of it must be enough for a commit.
	MinLeaseTTL = 2 * time.Second
	// MaxInFlight is the number of lanes that one worker works on at once, with slow
	// ones.
	MaxInFlight = 256
	// SlowAfter is the age from which a send does not count for Workers (OUT-3).
	SlowAfter = 2 * time.Second
	// StopGrace is how long a deliverer, a verifier, a ledger or a hook may continue
	// after its context has ended. Then the worker stops waiting for it.
	StopGrace = 30 * time.Second
)

// Setting is one field of a Config.
type Setting struct {
	Key      string // its name in a configuration file
	Value    any    // points at the field: *int or *time.Duration
	complete func() error
}

// Settings lists all fields of c, with their defaults and least values.
func Settings(c *Config) []Setting {
	const ms = time.Millisecond
	return []Setting{
		newSetting("max_attempts", &c.MaxAttempts, 5, 1),
		newSetting("cap", &c.Cap, 25, 1),
		newSetting("dedupe_ttl", &c.DedupeTTL, 24*time.Hour, ms),
		newSetting("delivery_timeout", &c.DeliveryTimeout, 10*time.Minute, ms),
		newSetting("retry_backoff", &c.RetryBackoff, 10*time.Second, ms),
		newSetting("max_backoff", &c.MaxBackoff, max(2*time.Minute, c.RetryBackoff), ms),
		newSetting("verify_delay", &c.VerifyDelay, 3*time.Second, ms),
		newSetting("verify_backoff", &c.VerifyBackoff, 3*time.Second, ms),
		newSetting("max_verify_backoff", &c.MaxVerifyBackoff, max(2*time.Minute, c.VerifyBackoff), ms),
		newSetting("max_verify_attempts", &c.MaxVerifyAttempts, 40, 1),
		newSetting("max_transient_failures", &c.MaxTransientFailures, 20, 1),
		newSetting("parked_sweep_interval", &c.ParkedSweepInterval, time.Minute, ms),
		newSetting("lease_ttl", &c.LeaseTTL, time.Minute, MinLeaseTTL),
		newSetting("verify_timeout", &c.VerifyTimeout, 30*time.Second, ms),
		newSetting("probe_timeout", &c.ProbeTimeout, 5*time.Second, ms),
		newSetting("bookkeeping_timeout", &c.BookkeepingTimeout, 5*time.Second, ms),
		newSetting("tick", &c.Tick, time.Second, ms),
		newSetting("workers", &c.Workers, 32, 1),
	}
}

func newSetting[T int | time.Duration](key string, value *T, defaultValue, minimum T) Setting {
	return Setting{key, value, func() error {
		if *value == 0 {
			*value = defaultValue
		}
		if *value < minimum {
			return fieldError(key, *value, fmt.Sprintf("must be at least %v", minimum))
		}
		return nil
	}}
}

// Complete fills in the defaults and checks every field. The error is a *FieldError
// with code Invalid.
func (c Config) Complete() (Config, error) {
	for _, s := range Settings(&c) {
		if err := s.complete(); err != nil {
			return c, err
		}
	}
	switch {
	case c.MaxBackoff < c.RetryBackoff:
		return c, fieldError("max_backoff", c.MaxBackoff, "is below retry_backoff, "+c.RetryBackoff.String())
	case c.MaxVerifyBackoff < c.VerifyBackoff:
		return c, fieldError("max_verify_backoff", c.MaxVerifyBackoff, "is below verify_backoff, "+c.VerifyBackoff.String())
	case c.Workers > MaxInFlight:
		return c, fieldError("workers", c.Workers, fmt.Sprintf("must be at most %d", MaxInFlight))
	}
	return c, nil
}

// FieldError says which field of a Config has a value that cannot work.
type FieldError struct {
	Key    string // the field's name in a configuration file: lease_ttl for LeaseTTL
	Reason string // such as: is 1s and must be at least 2s
	Err    *domain.Error

	// Field is the field's name in Config.
	//
	// Deprecated: Use Key.
	Field string
}

func (e *FieldError) Error() string { return e.Err.Error() }

// Unwrap returns the error with its code.
func (e *FieldError) Unwrap() error { return e.Err }

func fieldError(key string, value any, problem string) error {
	reason := fmt.Sprintf("is %v and %s", value, problem)
	return &FieldError{
		Key: key, Field: fieldName(key), Reason: reason,
		Err: &domain.Error{Code: domain.Invalid, Text: "the outbox's " + key + " " + reason},
	}
}

// LongestDelay is the longest possible time until an entry is due.
func (c Config) LongestDelay() time.Duration {
	return max(c.MaxBackoff, c.VerifyDelay, c.MaxVerifyBackoff, MaxRetryAfter, PriorDelay)
}

// Backoff returns a pause. It starts at base and doubles with each failure, up to most.
func Backoff(base, most time.Duration, failures int) time.Duration {
	for range failures - 1 {
		if base >= most/2 {
			return most
		}
		base *= 2
	}
	return min(base, most)
}
