package outbox

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Rules: OUT-7.13
func TestAFailedHookLeavesItsErrorWithoutSecrets(t *testing.T) {
	for name, c := range map[string]struct {
		hook func() error
		want string
	}{
		"an error": {func() error { return errors.New("the meter\nis down") }, `the meter\u000ais down`},
		"secrets":  {func() error { return errors.New("postgres://ann:s3cret@db and https://host/T0K3N") }, "postgres://ann:******@db and https://host/…"},
		"too long": {func() error { return errors.New(strings.Repeat("x", 5000)) }, strings.Repeat("x", outbox.MaxErrorBytes)},
		"a panic":  {func() error { panic("oops") }, errHookDidNotReturn.Error()},
	} {
		bubble(t, func(r *rig) {
			s := r.service(Options{OnDelivered: func(ctx, Entry) error { return c.hook() }})
			r.accept(s, "s", "text")
			r.runOnce(s, r.peer.deliver)

			var records []storage.DeliveredRecord
			r.must(r.store.ViewOutbox(r.Context(), func(o storage.OutboxReader) (err error) {
				records, err = o.DueHooks(storage.WorkspaceFilter{}, time.Now().Add(day), time.Now(), 9)
				return err
			}))
			if len(records) != 1 || records[0].HookError != c.want {
				r.Errorf("%s: want one record with the error %q, got %+v", name, c.want, records)
			}
		})
	}
}

// Rules: OUT-1.6
func TestADedupeRecordIsKeptFromTheEndOfItsEntryOn(t *testing.T) {
	for final, end := range map[string]func(r *rig, s *Service, id string){
		StatusDelivered: func(r *rig, s *Service, _ string) { r.runOnce(s, r.peer.deliver) },
		StatusDismissed: func(r *rig, s *Service, id string) { r.must(errorOf(s.Dismiss(r.Context(), "w", "s", id))) },
	} {
		bubble(t, func(r *rig) {
			s := r.service(Options{})
			entry, err := s.Accept(r.Context(), "w", "s", "", "client-1", "text", nil)
			r.must(err)
			wait(2 * day)
			end(r, s, entry.ID)

			finalAfter := func(pause time.Duration) string {
				wait(pause)
				r.runOnce(s, r.peer.deliver)
				var record outbox.Dedupe
				r.must(r.store.UpdateLane(r.Context(), outbox.Lane{Workspace: "w", Session: "s"}, func(w storage.LaneWriter) (err error) {
					record, _, err = w.Dedupe("client-1")
					return err
				}))
				return record.Final
			}
			if early, late := finalAfter(day-time.Minute), finalAfter(2*time.Minute); early != final || late != "" {
				r.Errorf("the record of a %s prompt says %q after nearly a day, and %q after a day", final, early, late)
			}
		})
	}
}
