package outbox

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// startFleet starts workers with the default limits, whose ticks take turns, one every 20 seconds.
func (r *rig) startFleet(workers int, route Route, onChange func(Entry)) (stop func()) {
	const gap = 20 * time.Second
	var stops []func()
	for range workers {
		config := Config{Tick: time.Duration(workers) * gap}
		s, err := New(Options{Store: &flaky{Outbox: r.other()}, Routes: []Route{route}, Config: config, OnChange: onChange})
		r.must(err)
		stops = append(stops, r.runBy(s, nil))
		wait(gap)
	}

	return func() {
		for _, stop := range stops {
			stop()
		}
	}
}

// Each seed chooses the length of an outage, the number of workers, and when prompts and a deploy come. No prompt
// comes after the repair.
// Rules: OUT-13.7, OUT-14.8
func TestAfterARandomOutageEachPromptArrivesOnceAndSoon(t *testing.T) {
	const prompts, sessions = 12, 8
	for seed := range uint64(6) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			bubble(t, func(r *rig) {
				dice := rand.New(rand.NewPCG(seed, 0))
				upTo := func(limit time.Duration) time.Duration { return time.Duration(dice.Int64N(int64(limit))) }
				receiver := &limitedReceiver{isIdempotent: seed%2 == 0, arrivals: map[string]int{}}
				route := Route{Deliverer: Deliverer(receiver.deliver), Idempotent: receiver.isIdempotent}
				if !receiver.isIdempotent {
					route.Verifier = Verifier(receiver.verify)
				}

				var mu sync.Mutex
				giveUps := map[string]int{} // by id
				onChange := func(e Entry) {
					mu.Lock()
					defer mu.Unlock()
					if e.Status == StatusError {
						giveUps[e.ID]++
					}
				}

				workers, client := 1+dice.IntN(3), r.service(Options{})
				stop := r.startFleet(workers, route, onChange)
				var ids []string
				for n := range prompts {
					ids = append(ids, r.accept(client, fmt.Sprint(dice.IntN(sessions)), fmt.Sprint("text ", n)))
					wait(upTo(20 * time.Minute))
				}
				wait(2*time.Hour + upTo(3*time.Hour))
				stop()
				defer r.startFleet(workers, route, onChange)()
				wait(upTo(3 * time.Hour))

				receiver.repair()
				wait(100 * time.Minute) // the longest pause at this age, and time for a session's other prompts
				if left := r.left(client); left != 0 {
					r.Errorf("%d prompts are left", left)
				}
				for _, id := range ids {
					if receiver.arrivals[id] != 1 || giveUps[id] != 1 {
						r.Errorf("a prompt has arrived %d times, and was reported as given up %d times; want 1 and 1", receiver.arrivals[id], giveUps[id])
					}
				}
			})
		})
	}
}

// Rules: OUT-14.8
func TestNeitherWorkersNorDeploysAddSendsOfAPromptThatAlwaysFails(t *testing.T) {
	for _, workers := range []int{1, 16} {
		bubble(t, func(r *rig) {
			var sends atomic.Int32
			route := Route{Idempotent: true, Deliverer: Deliverer(func(ctx, string, string, Entry) error {
				sends.Add(1)
				return Ambiguous(errCut)
			})}

			r.accept(r.service(Options{}), "s", "text")
			for range 7 {
				stop := r.startFleet(workers, route, nil)
				wait(12 * time.Hour)
				stop()
			}
			if got := sends.Load(); got < 70 || got > 100 {
				r.Errorf("%d workers have sent the prompt %d times in 84 hours, want 70 to 100", workers, got)
			}
		})
	}
}
