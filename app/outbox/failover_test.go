package outbox

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// failOver does to a pending entry what release 0.4.0 did after a failover.
func (r *rig) failOver(s *Service, e Entry) {
	e.Unknown = true
	r.must(r.store.UpdateLane(r.Context(), e.Lane(), func(w storage.LaneWriter) error { return w.Put(e) }))
	r.must(r.store.Hold(r.Context(), "w", outbox.Hold{Reason: outbox.ReasonFailover, Since: s.now()}))
}

// Rules: OUT-19.3, OUT-19.8
func TestAfterAFailoverPromptsAreVerifiedOrStayParked(t *testing.T) {
	for name, c := range map[string]struct {
		verifier   bool
		sent, left int
	}{"with a verifier": {true, 3, 0}, "without": {false, 1, 3}} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(r *rig) {
				var log bytes.Buffer
				s := r.service(Options{Log: slog.New(slog.NewTextHandler(&log, nil))})
				if !c.verifier {
					s.SetVerifier(nil)
				}
				arrived, waiting := r.entry(s, r.accept(s, "s", "arrived")), r.entry(s, r.accept(s, "s", "waiting"))
				r.must(r.peer.deliver(r.Context(), "w", "s", arrived))
				r.failOver(s, arrived)
				r.failOver(s, waiting)
				r.accept(s, "t", "new")

				stop := r.run(s)
				wait(s.config.LeaseTTL - time.Second)
				early := r.left(s)
				wait(10 * time.Second)
				stop()
				if early != 3 || len(r.peer.all()) != c.sent || r.left(s) != c.left {
					r.Errorf("%d entries have waited, %d are left, and the receiver got %q", early, r.left(s), r.peer.texts())
				}
				if strings.Count(log.String(), outbox.ReasonFailover) != 1 {
					r.Errorf("the log is:\n%s", &log)
				}
			})
		})
	}
}
