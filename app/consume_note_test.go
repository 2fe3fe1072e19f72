package app_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/lib/trouble"
)

func TestHandlerGivesBackAtOnceAndAcksWithANote(t *testing.T) {
	inBubble(t, func(h *house, _ *slowStore) {
		begun, id := time.Now(), h.publish("q", "1")
		results := []error{trouble.ErrGivenBack, trouble.DoneError{Note: "resized"}}
		var seen []string
		stop := h.consume(app.Consumer{MaxAttempts: 1}, func(_ context.Context, d app.Delivery) error {
			seen = append(seen, fmt.Sprint(time.Since(begun), " ", d.Attempt))
			return results[len(seen)-1]
		})
		elapse(time.Minute)
		h.must(stop())
		h.equal("attempts", seen, []string{"0s 1", "0s 1"})
		job, err := h.Job(context.Background(), id)
		h.must(err)
		h.equal("the note", job.Acks[0].Note, "resized")
	})
}

// Rules: WORK-8.6
func TestAttemptsWithinOneLeaseCount(t *testing.T) {
	inBubble(t, func(h *house, _ *slowStore) {
		h.publish("q", "1")
		results := []error{
			&trouble.RetriedError{Retries: 1, Result: trouble.ErrGivenBack},
			&trouble.RetriedError{Retries: 1, Result: errors.New("broken")},
			&trouble.RetriedError{Retries: 1, Result: errors.New("still broken")},
		}
		var attempts []int
		stop := h.consume(app.Consumer{MaxAttempts: 5}, func(_ context.Context, d app.Delivery) error {
			attempts = append(attempts, d.Attempt)
			return results[min(len(attempts), len(results))-1]
		})
		elapse(time.Hour)
		h.must(stop())
		h.equal("attempts", attempts, []int{1, 2, 4})
	})
}
