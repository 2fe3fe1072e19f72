package app_test

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/ports/storage"
)

// replacedStore runs its transactions on another database once that is set.
type replacedStore struct {
	storage.Store
	replacement atomic.Pointer[memory.Database]
}

func (s *replacedStore) current() storage.Store {
	if place := s.replacement.Load(); place != nil {
		return place.Open()
	}
	return s.Store
}

func (s *replacedStore) View(ctx context.Context, fn func(storage.Reader) error) error {
	return s.current().View(ctx, fn)
}

func (s *replacedStore) Update(ctx context.Context, fn func(storage.Writer) error) error {
	return s.current().Update(ctx, fn)
}

// Rules: LIB-3.4
func TestOldWorkerChangesNoJobOfANewDatabase(t *testing.T) {
	const lease = 30 * time.Second
	for name, oldHandler := range map[string]func(context.Context) error{
		"an ack":    func(context.Context) error { return nil },
		"a nack":    func(context.Context) error { return errors.New("the old job has failed") },
		"a parking": func(context.Context) error { return app.Park(nil) },
		"a delay":   func(context.Context) error { return app.RetryAfter(time.Hour) },
		"a renewal": func(ctx context.Context) error {
			select {
			case <-ctx.Done():
			case <-time.After(lease - 5*time.Second):
				t.Error("the old handler was not cancelled")
			}
			return nil
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			old, _ := slowHouse(t, memory.New(), 0)
			old.publish("q", `"old"`)
			store := &replacedStore{Store: old.place.Open()}
			in, err := app.New(app.Options{Store: store, Expressions: jq.New(), Payloads: payload.New(), Log: slog.New(slog.DiscardHandler)})
			old.must(err)
			isReplaced := make(chan struct{})
			stopOld := (&house{T: t, Internal: app.InternalOf(in)}).consume(app.Consumer{Lease: lease, Workers: 1}, func(ctx context.Context, _ app.Delivery) error {
				<-isReplaced
				return oldHandler(ctx)
			})
			elapse(time.Second)

			// A worker with the same name takes the new item 1, so its lease looks like a renewal of the old one.
			fresh, _ := slowHouse(t, memory.New(), 0)
			fresh.publish("q", `"new"`)
			mayEnd := make(chan struct{})
			stopNew := fresh.consume(app.Consumer{Lease: lease}, func(context.Context, app.Delivery) error { <-mayEnd; return nil })
			store.replacement.Store(fresh.place)
			close(isReplaced)
			elapse(lease)

			if fate := fresh.fate(1); fate != "1 held" {
				t.Errorf("after %s, the new job is %q, want it to be running", name, fate)
			}
			close(mayEnd)
			fresh.must(errors.Join(stopOld(), stopNew()))
		})
	}
}
