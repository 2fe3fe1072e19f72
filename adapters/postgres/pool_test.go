package postgres_test

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/postgres"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/ports/storage"
)

// Rules: PG-9.5
func TestCallersShareTheConnectionsThatTheAddressAllows(t *testing.T) {
	t.Parallel()
	for _, limit := range []int{1, 4} {
		p := direct(t).(place)
		c := newClient(t, fmt.Sprint(p.address, "&pool_max_conns=", limit))
		c.publish(t)
		var all sync.WaitGroup
		for range 30 {
			all.Go(func() {
				if err := insert(t, c.store); err != nil {
					t.Error(err)
				}
				if _, err := c.Overview(t.Context()); err != nil {
					t.Error(err)
				}
			})
		}
		all.Wait()
		if excess := p.server.Query(t, "SELECT count(*) FROM pg_stat_activity WHERE application_name = $1 HAVING count(*) > $2", p.schema, max(1, limit-1)); excess != "" {
			t.Errorf("with a limit of %d and no renewal, %s connections are open", limit, excess)
		}
	}
}

// Rules: PG-9.5
func TestABadLimitOfConnectionsIsNamed(t *testing.T) {
	for _, value := range []string{"0", "-1", "many"} {
		_, err := postgres.Open("postgres://localhost/mail?pool_max_conns=" + value)
		if domain.CodeOf(err) != domain.Invalid || !strings.Contains(err.Error(), `"`+value+`"`) {
			t.Errorf("%s: %v", value, err)
		}
	}
}

// Rules: PG-9.6
func TestLeasesOutlastAReadThatKeepsTheOnlyConnection(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	c := newClient(t, direct(t).(place).address+"&pool_max_conns=1")
	ctx, stop := context.WithCancel(t.Context())
	var workers sync.WaitGroup
	defer func() { stop(); workers.Wait() }()
	started := make(chan struct{}, 100)
	work := func(leased context.Context) error {
		started <- struct{}{}
		select {
		case <-ctx.Done():
		case <-leased.Done():
			t.Errorf("a job was cancelled: %v", context.Cause(leased))
		}
		return nil
	}
	if _, err := c.prompts.Accept(ctx, "w", "s", "", "", "deploy", nil); err != nil {
		t.Fatal(err)
	}
	c.publish(t)
	workers.Go(func() {
		c.prompts.Run(ctx, func(ctx context.Context, _, _ string, _ outbox.Entry) error { return work(ctx) }, 0)
	})
	workers.Go(func() {
		consumer := app.Consumer{Subscription: "jobs", Queue: "q", Workers: 2, Lease: 3 * time.Second}
		c.Consume(ctx, consumer, func(ctx context.Context, _ app.Delivery) error { return work(ctx) })
	})
	eventually(t, "both jobs run", func() bool { return len(started) == 2 })

	err := c.store.View(ctx, func(storage.Reader) error {
		brief, cancel := context.WithTimeout(ctx, 5*time.Second) // longer than both leases
		defer cancel()
		_, err := c.store.Commits(brief)
		return err
	})
	if domain.CodeOf(err) != domain.Deadline {
		t.Errorf("a second read has not waited for the connection: %v", err)
	}
}
