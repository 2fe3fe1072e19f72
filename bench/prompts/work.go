package main

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/tundish-go/tundish/app/outbox"
	rules "github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

const (
	laneful = 25     // prompts of a burst, and of a full lane
	crowd   = 20_000 // prompts beside an idle tick
)

// burst returns the milliseconds from the first accept of a lane until its last prompt is sent.
func (s site) burst(ctx context.Context) (float64, error) {
	sent := make(chan struct{}, laneful)
	stop, err := s.start(ctx, func(context.Context, string, string, outbox.Entry) error {
		sent <- struct{}{}
		return nil
	})
	defer stop()
	begun := time.Now()
	for i := 0; i < laneful && err == nil; i++ {
		_, err = s.Accept(ctx, "w", "s", "", "", "text", nil)
	}
	for i := 0; i < laneful && err == nil; i++ {
		<-sent
	}
	return ms(time.Since(begun)), err
}

// trickle accepts prompts at random times. Each has the time at which its accept began.
func (s site) trickle(ctx context.Context) (_ float64, err error) {
	for i := 0; i < laneful && err == nil; i++ {
		<-time.After(rand.N(300 * time.Millisecond)) // so that accepts fall anywhere between two ticks
		_, err = s.Accept(ctx, "w", fmt.Sprint(i), "", "", time.Now().Format(time.RFC3339Nano), nil)
	}
	return 0, err
}

// latency returns the median milliseconds from an accept in another process to its send.
func (s site) latency(ctx context.Context) (float64, error) {
	sent := make(chan time.Duration, laneful)
	stop, err := s.start(ctx, func(_ context.Context, _, _ string, e outbox.Entry) error {
		accepted, err := time.Parse(time.RFC3339Nano, e.Text)
		sent <- time.Since(accepted)
		return err
	})
	defer stop()

	if err == nil {
		err = s.child(ctx, "trickle").Run()
	}
	if err != nil {
		return 0, err
	}

	took := make([]time.Duration, laneful)
	for i := range took {
		took[i] = <-sent
	}
	return median(took), nil
}

// idle returns a figure: the median milliseconds of a tick beside so many prompts that wait for a
// verification, and so many that are due but have no route.
func idle(verifying, unrouted int) func(site, context.Context) (float64, error) {
	return func(s site, ctx context.Context) (float64, error) {
		later := outbox.Entry{Status: rules.StatusVerifying, Unknown: true, AttemptNo: 1, NextAttemptAt: time.Now().Add(30 * time.Minute)}
		err := s.prepare(ctx)
		if err == nil {
			err = s.fill(ctx, "routed", verifying+laneful, later)
		}
		if err == nil {
			err = s.fill(ctx, "other", unrouted, outbox.Entry{Status: rules.StatusPending})
		}
		if err != nil {
			return 0, err
		}

		worker, err := outbox.New(outbox.Options{
			Store: s.store, Routes: []outbox.Route{{Workspace: "routed-*", Deliverer: outbox.Deliverer(nothing)}},
		})
		if err != nil {
			return 0, err
		}
		return ticks(ctx, worker)
	}
}

// ticks returns the median milliseconds of the ticks of half a second.
func ticks(ctx context.Context, worker *outbox.Service) (float64, error) {
	var took []time.Duration
	for first := time.Now(); time.Since(first) < time.Second/2 || len(took) < 3; {
		begun := time.Now()
		round, err := worker.RunOnce(ctx, nil)
		if err != nil {
			return 0, err
		}
		if round != (outbox.Round{}) {
			return 0, fmt.Errorf("a tick was not idle: %+v", round)
		}
		took = append(took, time.Since(begun))
	}
	return median(took), nil
}

// fill stores n entries like e in full lanes of up to 40 workspaces.
func (s site) fill(ctx context.Context, prefix string, n int, e outbox.Entry) (err error) {
	for l := 0; l < n/laneful && err == nil; l++ {
		e.WorkspaceID, e.SessionID, e.Text, e.AcceptedAt = fmt.Sprint(prefix, "-", l%40), fmt.Sprint(l), "text", time.Now()
		err = s.store.UpdateLane(ctx, e.Lane(), func(w storage.LaneWriter) (err error) {
			for i := 0; i < laneful && err == nil; i++ {
				e.ID = fmt.Sprint("ob_", prefix, l*laneful+i)
				err = w.Insert(e)
			}
			return err
		})
	}
	return err
}
