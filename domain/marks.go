package domain

import (
	"errors"
	"fmt"
	"math"
	"time"
)

// A job's handler and a prompt's deliverer mark an error by wrapping it in one of the types below. Both kinds of
// worker understand all of them (LIB-7.2).

// ParkError asks the worker to give up immediately and keep the job or prompt for a person to review.
type ParkError struct{ Err error }

func (e *ParkError) Error() string { return messageOr(e.Err, "parked by its handler") }

// Unwrap returns the cause.
func (e *ParkError) Unwrap() error { return e.Err }

// PointlessError is like a ParkError, but also reports a definite response: the receiver rejected the request and would
// reject any retry.
type PointlessError struct{ Err error }

func (e *PointlessError) Error() string { return messageOr(e.Err, "was refused for good") }

// Unwrap returns the cause.
func (e *PointlessError) Unwrap() error { return e.Err }

// PostponeError asks the worker to retry after a delay, without using up an attempt.
type PostponeError struct{ After time.Duration }

func (e *PostponeError) Error() string {
	return fmt.Sprintf("retry after %.0f s", max(1, math.Ceil(e.After.Seconds())))
}

// RetryAfterError is like a PostponeError, but also reports that nothing was sent.
type RetryAfterError struct {
	Err   error
	After time.Duration
}

func (e *RetryAfterError) Error() string { return messageOr(e.Err, "the receiver asked for time") }

// Unwrap returns the cause.
func (e *RetryAfterError) Unwrap() error { return e.Err }

func messageOr(err error, otherwise string) string {
	if err == nil {
		return otherwise
	}
	return err.Error()
}

// Marks describes what an error asks of a worker. At most one of GivesUp and Postpones is set.
type Marks struct {
	GivesUp   bool
	Postpones bool
	Pause     time.Duration // the requested delay, even if giving up takes precedence
}

// MarksOf returns the marks found in err, including those in wrapped and joined errors. Giving up takes precedence over
// postponing.
func MarksOf(err error) Marks {
	_, isParked := errors.AsType[*ParkError](err)
	_, isPointless := errors.AsType[*PointlessError](err)
	marks := Marks{GivesUp: isParked || isPointless}
	if retry, ok := errors.AsType[*RetryAfterError](err); ok {
		marks.Postpones, marks.Pause = !marks.GivesUp, retry.After
	} else if postpone, ok := errors.AsType[*PostponeError](err); ok {
		marks.Postpones, marks.Pause = !marks.GivesUp, postpone.After
	}
	return marks
}
