package postgres_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

//nolint:staticcheck // the conformance suite does not ask for these fields
func TestDeprecatedFieldsAreStillFilled(t *testing.T) {
	store, err := postgres.Open(direct(t).(place).address)
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	var size storage.SubscriptionSize
	var due []int64
	err = store.Update(t.Context(), func(w storage.Writer) (err error) {
		for _, at := range []int64{100, 200} {
			if _, err := w.Schedule(inbox.Scheduled{Queue: "q", Payload: []byte("1"), At: at}); err != nil {
				return err
			}
		}
		if err := errors.Join(
			w.PutSubscription(inbox.Subscription{Name: "s", Rules: inbox.DefaultRules("q")}),
			w.PutBinding(inbox.Binding{Subscription: "s", Subscriber: "ann"}),
			w.Scheduled(storage.ScheduleQuery{Queue: "q", Ripe: new(inbox.RipeAt(100))}, func(s inbox.Scheduled) (bool, error) {
				due = append(due, s.At)
				return true, nil
			}),
		); err != nil {
			return err
		}
		size, err = w.RemoveSubscription("s")
		return err
	})
	if err != nil || size.Bindings != 1 || !slices.Equal(due, []int64{100}) {
		t.Errorf("%+v, due at %v: %v", size, due, err)
	}
}
