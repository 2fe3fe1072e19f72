package outbox

import (
	"context"
	"errors"
	"io"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain"
)

// Rules: LIB-7.2, OUT-15.18
func TestMarksCauseNoSecondCopy(t *testing.T) {
	for name, mark := range map[string]func(cause error) error{
		"RetryAfter of a job": func(cause error) error { return errors.Join(cause, &domain.PostponeError{After: time.Second}) },
		"Park":                Park,
	} {
		for trouble, answer := range map[string]func(context.Context, Entry) error{
			"a broken connection": func(context.Context, Entry) error { return mark(io.ErrUnexpectedEOF) },
			"the send's timeout": func(ctx context.Context, _ Entry) error {
				<-ctx.Done()
				return mark(errCut) // the error itself says nothing of the timeout
			},
		} {
			t.Run(name+" after "+trouble, func(t *testing.T) {
				bubble(t, func(r *rig) {
					s := r.service(Options{})
					r.peer.answer = answer
					id := r.accept(s, "s", "hello")

					r.once(s, "s")
					if e := r.entry(s, id); e.Status != StatusVerifying {
						r.Fatalf("the prompt is %s, and will not be verified", e.Status)
					}
					wait(time.Minute)
					r.once(s, "s")
					if r.left(s) != 0 || r.peer.times(id) != 1 {
						r.Errorf("%d prompts are left, and the receiver has %d copies", r.left(s), r.peer.times(id))
					}
				})
			})
		}
	}
}

// A deliverer may wait for a rate limiter or probe the receiver before it sends anything, and that can time out too.
//
// Rules: OUT-15.18
func TestRetryAfterSaysThatNothingWasSent(t *testing.T) {
	for trouble, answer := range map[string]func(context.Context, Entry) error{
		"a broken connection": func(context.Context, Entry) error { return RetryAfter(io.EOF, time.Hour) },
		"the send's timeout": func(ctx context.Context, _ Entry) error {
			<-ctx.Done()
			return RetryAfter(ctx.Err(), time.Hour)
		},
	} {
		t.Run(trouble, func(t *testing.T) {
			bubble(t, func(r *rig) {
				s := r.service(Options{})
				r.peer.answer = answer
				id := r.accept(s, "s", "hello")

				r.once(s, "s")

				if e := r.entry(s, id); e.Status != StatusPending || e.Unknown || time.Until(e.NextAttemptAt) < time.Hour {
					r.Errorf("the prompt does not simply wait for an hour: %+v", e)
				}
			})
		})
	}
}
