package outbox

import (
	"errors"
	"testing"

	"github.com/tundish-go/tundish/domain/confirm"
)

// Rules: WEB-3.9
func TestSeenEntryIsChangedOnlyInTheVersionThatWasSeen(t *testing.T) {
	bubble(t, func(r *rig) {
		s := r.service(Options{})
		r.peer.refuse(Pointless(errCut))
		id := r.accept(s, "s", "hello")
		look := func() SeenEntry {
			entries, err := s.List(r.Context(), "w", "s")
			if err != nil || len(entries) != 1 {
				r.Fatalf("the lane has %v (%v)", entries, err)
			}
			return SeenEntry{Lane: entries[0].Lane(), ID: id, Version: confirm.OfPrompt(entries[0])}
		}

		waiting := look()
		r.once(s, "s")
		if _, err := waiting.Dismiss(r.Context(), s); !errors.Is(err, confirm.ErrChanged) {
			r.Errorf("dismissing a prompt that has failed meanwhile returns %v", err)
		}

		failed := look()
		if result, err := failed.Retry(r.Context(), s, RetryOptions{}); result != RetryUpdated || err != nil {
			r.Errorf("the retry returns %v, %v", result, err)
		}
		r.once(s, "s")
		if _, err := failed.Retry(r.Context(), s, RetryOptions{}); !errors.Is(err, confirm.ErrChanged) {
			r.Errorf("retrying a prompt that has failed again returns %v", err)
		}

		if result, err := look().Dismiss(r.Context(), s); result != DismissRemoved || err != nil {
			r.Errorf("the dismissal returns %v, %v", result, err)
		}
	})
}
