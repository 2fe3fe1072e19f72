package outbox

import (
	"context"
	"testing"
	"time"

	"github.com/tundish-go/tundish/ports/storage"
)

// hintingStore passes on each waiter that asks for a wake-up.
type hintingStore struct {
	storage.Outbox
	waiters chan *storage.Waiter
}

func (s hintingStore) Capabilities() storage.Capabilities {
	can := s.Outbox.Capabilities()
	can.Await = func(_ context.Context, w *storage.Waiter) { s.waiters <- w }
	return can
}

// Rules: OUT-3.7, PG-11.2
func TestAWorkerLooksAfterAWakeupAndStillPolls(t *testing.T) {
	bubble(t, func(r *rig) {
		store := hintingStore{r.place.Open(), make(chan *storage.Waiter, 10)}
		stop := r.run(r.service(Options{Store: store, Config: Config{Tick: time.Minute}}))
		defer stop()
		client := r.service(Options{Store: r.place.Open()})
		for range 3 {
			wait(1210 * time.Millisecond)
			id := r.accept(client, "s", "text")
			(<-store.waiters).Wake(storage.Added)
			if wait(time.Millisecond); r.peer.times(id) != 1 {
				r.Fatal("the prompt waits for the poll")
			}
		}

		id := r.accept(client, "s", "text")
		if wait(newEntryPollInterval); r.peer.times(id) != 1 {
			r.Fatal("without a wake-up, the prompt waits for the tick")
		}
	})
}
