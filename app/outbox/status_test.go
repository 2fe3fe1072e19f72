package outbox

import (
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Rules: OUT-7.14
func TestStatusCountsFailedHooksUntilTheySucceed(t *testing.T) {
	bubble(t, func(r *rig) {
		hookErr := errCut
		s := r.service(Options{OnDelivered: func(ctx, Entry) error { return hookErr }})
		failedHooks := func() FailedHooks {
			status, err := s.Status(r.Context())
			r.must(err)
			return status.FailedHooks
		}

		id, deliveredAt := r.accept(s, "s", "one"), s.now()
		r.accept(s, "s", "two")
		r.once(s, "s")
		wait(time.Second)
		r.once(s, "s")
		if got, want := failedHooks(), (FailedHooks{Count: 2, OldestID: id, OldestAt: deliveredAt, LastError: "cut"}); got != want {
			r.Errorf("got %+v, want %+v", got, want)
		}

		hookErr = nil
		wait(s.config.MaxBackoff)
		r.must(errorOf(s.RunOnce(r.Context(), r.peer.deliver)))
		if got := failedHooks(); got != (FailedHooks{}) {
			r.Errorf("after the repair: %+v", got)
		}
	})
}

// Rules: OUT-22.12
func TestRunRecordsItsExit(t *testing.T) {
	bubble(t, func(r *rig) {
		heartbeats := func() (seenAt, exitedAt time.Time) {
			r.must(r.other().ViewOutbox(r.Context(), func(reader storage.OutboxReader) error {
				figures, err := reader.Figures()
				seenAt, exitedAt = outbox.ReadHeartbeats(figures)
				return err
			}))
			return seenAt, exitedAt
		}

		stop := r.run(r.service(Options{}))
		wait(90 * time.Second)
		if seenAt, exitedAt := heartbeats(); time.Since(seenAt) > time.Minute || !exitedAt.IsZero() {
			r.Errorf("a running worker was seen at %v, and has exited at %v", seenAt, exitedAt)
		}
		stop()
		if seenAt, exitedAt := heartbeats(); !seenAt.IsZero() || time.Since(exitedAt) > time.Second {
			r.Errorf("a stopped worker was seen at %v, and has exited at %v", seenAt, exitedAt)
		}
	})
}
