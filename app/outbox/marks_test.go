package outbox

import (
	"context"
	"fmt"
	"io"
	"testing"
	"time"
)

// Rules: LIB-7.2, OUT-15.18
func TestMarksCauseNoSecondCopy(t *testing.T) {
	for name, mark := range map[string]func(cause error) error{
		"RetryAfter":        func(cause error) error { return RetryAfter(cause, time.Second) },
		"joined RetryAfter": func(cause error) error { return fmt.Errorf("%w: %w", cause, RetryAfter(nil, time.Second)) },
		"Park":              Park,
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
