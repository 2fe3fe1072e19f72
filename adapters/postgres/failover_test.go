package postgres_test

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres/pgtest"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/internal/test/short"
)

// traffic records what clients were told, and what workers and receivers got. Each job and each
// prompt has a number of its own as its text.
type traffic struct {
	t *testing.T

	mu        sync.Mutex
	last      int
	confirmed map[string]bool
	arrived   map[string]int
	textOfID  map[int64]string
}

func (r *traffic) locked(fn func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	fn()
}

func (r *traffic) confirmedSoFar() (texts map[string]bool) {
	r.locked(func() { texts = maps.Clone(r.confirmed) })
	return texts
}

func (r *traffic) awaitMore() {
	before := len(r.confirmedSoFar())
	eventually(r.t, "more is confirmed", func() bool { return len(r.confirmedSoFar()) > before+100 })
}

func (r *traffic) sawID(id int64, text string) {
	r.locked(func() {
		if other, ok := r.textOfID[id]; ok && other != text {
			r.t.Errorf("the jobs %s and %s both have the id %d", other, text, id)
		}
		r.textOfID[id] = text
	})
}

// produce calls store with new texts until ctx ends.
func (r *traffic) produce(ctx context.Context, pause time.Duration, store func(text string) error) {
	for ctx.Err() == nil {
		var text string
		r.locked(func() { r.last++; text = strconv.Itoa(r.last) })
		if store(text) == nil {
			r.locked(func() { r.confirmed[text] = true })
		}
		<-time.After(pause) // so that the workers keep up
	}
}

// startProducers publishes and enqueues through each client, and accepts prompts through the first. The end of
// ctx interrupts no call.
func (r *traffic) startProducers(ctx context.Context, all *sync.WaitGroup, clients ...client) {
	for _, c := range clients {
		all.Go(func() {
			r.produce(ctx, 3*time.Millisecond, func(text string) error {
				done, err := c.Publish(context.WithoutCancel(ctx), app.Message{Queue: "q", Payload: []byte(text)})
				if err == nil {
					r.sawID(done.ID, text)
				}
				return err
			})
		})
		all.Go(func() {
			r.produce(ctx, 3*time.Millisecond, func(text string) error {
				return c.Enqueue(context.WithoutCancel(ctx), app.Message{Queue: "q", Payload: []byte(text)})
			})
		})
	}
	all.Go(func() {
		r.produce(ctx, 10*time.Millisecond, func(text string) error {
			_, err := clients[0].prompts.Accept(context.WithoutCancel(ctx), "w", "s"+text[len(text)-1:], "", text, text, nil)
			return err
		})
	})
}

func (r *traffic) startWorkers(ctx context.Context, all *sync.WaitGroup, c client) {
	c.prompts.SetVerifier(func(_ context.Context, _, _ string, e outbox.Entry) (verdict outbox.Verdict) {
		verdict = outbox.VerdictAbsent
		r.locked(func() {
			if r.arrived[e.Text] > 0 {
				verdict = outbox.VerdictDelivered
			}
		})
		return verdict
	})
	receive := func(_ context.Context, _, _ string, e outbox.Entry) error {
		r.locked(func() {
			if r.arrived[e.Text]++; r.arrived[e.Text] > 1 {
				r.t.Errorf("the prompt %s has arrived twice", e.Text)
			}
		})
		return nil
	}
	handle := func(_ context.Context, d app.Delivery) error {
		r.sawID(d.ID, string(d.Payload))
		r.locked(func() { r.arrived[string(d.Payload)]++ })
		return nil
	}
	consumer := app.Consumer{Subscription: "jobs", Queue: "q", Workers: 4, Lease: 3 * time.Second, Log: slog.New(slog.DiscardHandler)}
	for _, work := range []func() error{
		func() error { return c.prompts.Run(ctx, receive, 0) },
		func() error { return c.Consume(ctx, consumer, handle) },
	} {
		all.Go(func() {
			if err := work(); err != nil {
				r.t.Errorf("a worker has ended: %v", err)
			}
		})
	}
	eventually(r.t, "the worker has subscribed", func() bool {
		overview, err := c.Overview(ctx)
		return err == nil && len(overview.Subscriptions) > 0
	})
}

// The primary dies under publishers, workers and the outbox, and nobody runs a command.
// Rules: PG-14.1, PG-14.2, PG-15.1, OUT-19.3, LIB-18.2
func TestAFailoverLosesOnlyWhatTheStandbyNeverGot(t *testing.T) {
	short.Skip(t)
	for name, synchronous := range map[string]bool{"synchronous": true, "asynchronous": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			primary, standby := startPair(t, false)
			if synchronous {
				configure(t, primary, "synchronous_standby_names", "*")
				eventually(t, "commits wait", func() bool { return primary.Query(t, "SELECT sync_state FROM pg_stat_replication") == "sync" })
			}
			address := addressOfBoth(t, primary, standby)
			r := &traffic{t: t, confirmed: map[string]bool{}, arrived: map[string]int{}, textOfID: map[int64]string{}}
			var producers, workers sync.WaitGroup
			working, stopWorking := context.WithCancel(t.Context())
			producing, stopProducing := context.WithCancel(working)
			defer func() { stopWorking(); producers.Wait(); workers.Wait() }()
			r.startWorkers(working, &workers, newClient(t, address))
			r.startProducers(producing, &producers, newClient(t, address), newClient(t, address))
			r.awaitMore()

			replicated := r.confirmedSoFar()
			if !synchronous {
				r.cutOffWithAWaitingPrompt(primary, standby, newClient(t, address))
				r.awaitMore()
			}
			primary.Stop()
			var lastOnPrimary int
			r.locked(func() { lastOnPrimary = r.last })
			standby.Query(t, "SELECT pg_promote()")
			r.awaitMore()
			stopProducing()
			producers.Wait()

			const unfinished = "SELECT (SELECT count(*) FROM s.outbox_entry) + (SELECT count(*) FROM s.scheduled) + (SELECT count(*) FROM s.item WHERE id NOT IN (SELECT item FROM s.ack))"
			eventually(t, "all work is done", func() bool { return standby.Query(t, unfinished) == "0" })
			lost := r.lost(standby)
			for _, text := range lost {
				if number, _ := strconv.Atoi(text); synchronous || replicated[text] || number > lastOnPrimary {
					t.Errorf("%s was confirmed, and is lost", text)
				}
			}
			if !synchronous && len(lost) == 0 {
				t.Error("the standby has missed nothing")
			}
			t.Logf("%d confirmed, %d lost", len(r.confirmedSoFar()), len(lost))
		})
	}
}

// cutOffWithAWaitingPrompt ends the replication while a prompt is pending, and then has that prompt
// delivered.
func (r *traffic) cutOffWithAWaitingPrompt(primary, standby *pgtest.Server, c client) {
	t := r.t
	_, err := c.prompts.ParkWorkspace(t.Context(), "late", "")
	if err == nil {
		_, err = c.prompts.Accept(t.Context(), "late", "s", "", "", "late", nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	const postpone = "UPDATE s.outbox_entry SET status = 'pending', parked_from = '', (since_ms, next_attempt_ms) = (SELECT ms, ms FROM (SELECT " +
		"(extract(epoch FROM now()) * 1000)::bigint + $1 AS ms) AS due) WHERE workspace = 'late' AND status IN ('parked', 'pending')"
	primary.Query(t, postpone, 3000)
	primary.Query(t, "DELETE FROM s.outbox_hold")
	catchUp(t, primary, standby)
	configure(t, standby, "primary_conninfo", "")
	eventually(t, "the standby is cut off", func() bool { return standby.Query(t, "SELECT count(*) FROM pg_stat_wal_receiver") == "0" })
	primary.Query(t, postpone, 0)
	eventually(t, "the prompt has arrived", func() (arrived bool) {
		r.locked(func() { arrived = r.arrived["late"] > 0 })
		return arrived
	})
}

// lost returns the confirmed jobs and prompts that have not arrived, or of which the server has no
// record.
func (r *traffic) lost(server *pgtest.Server) (texts []string) {
	stored := strings.Fields(server.Query(r.t, `
SELECT string_agg(text, ' ') FROM (SELECT convert_from(payload, 'UTF8') FROM s.item UNION ALL SELECT client_message_id FROM s.outbox_delivered) AS a (text)`))
	r.locked(func() {
		for text := range r.confirmed {
			if r.arrived[text] == 0 || !slices.Contains(stored, text) {
				texts = append(texts, text)
			}
		}
	})
	return texts
}
