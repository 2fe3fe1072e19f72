package app_test

import (
	"context"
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
