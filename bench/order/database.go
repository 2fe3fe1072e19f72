package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/address"
)

const queue, subscription = "jobs", "work"

// database is the path of a file, or the address of a schema.
type database string

func (db database) withInbox(ctx context.Context, do func(*tundish.Inbox) error) error {
	box, err := tundish.Open(ctx, tundish.Options{Database: string(db), NoConfig: true})
	if err != nil {
		return err
	}
	return errors.Join(do(box), box.Close())
}

// fill creates the subscription, and publishes jobs whose keys take turns.
func (db database) fill(ctx context.Context, jobs, keys int, isOrdered bool) error {
	const perCommit = 2000
	rules := inbox.DefaultRules(queue)
	rules.Share, rules.Consume, rules.OrderByKey = inbox.One, inbox.OnAck, isOrdered
	return db.withInbox(ctx, func(box *tundish.Inbox) error {
		_, err := box.Subscribe(ctx, app.Subscribe{Name: subscription, Subscriber: "worker", Rules: &rules})
		for first := 0; first < jobs && err == nil; first += perCommit {
			drafts := make([]app.Draft, min(perCommit, jobs-first))
			for i := range drafts {
				key := fmt.Sprint("account-", (first+i)%keys)
				if drafts[i], err = box.Prepare(ctx, app.Message{Queue: queue, Key: &key, Payload: []byte(`{"cents":100}`)}); err != nil {
					return err
				}
			}
			_, err = box.PublishAll(ctx, queue, drafts)
		}
		return err
	})
}

func (db database) unparkAll(ctx context.Context) error {
	return db.withInbox(ctx, func(box *tundish.Inbox) error {
		const perCommit = 100 // as in tundish unpark --all
		var parked []int64
		err := box.List(ctx, app.List{Queue: queue, Subscription: subscription, Parked: true, Limit: -1}, func(v app.ItemView) error {
			parked = append(parked, v.ID)
			return nil
		})
		for batch := range slices.Chunk(parked, perCommit) {
			if err != nil {
				break
			}
			_, err = box.Unpark(ctx, app.Unpark{Subscription: subscription, Items: batch})
		}
		return err
	})
}

// measure does a task in a process of its own.
func (db database) measure(ctx context.Context, t task) (c cost, _ error) {
	program, err := os.Executable()
	if err != nil {
		return c, err
	}
	before, err := db.visitedPages(ctx)
	if err != nil {
		return c, err
	}

	t.Database = db
	worker := exec.CommandContext(ctx, program, "-worker", domain.JSON(t))
	worker.Stderr = os.Stderr
	out, err := worker.Output()
	if err == nil {
		err = json.Unmarshal(out, &c)
	}
	if err != nil || !address.Is(string(db)) {
		return c, err
	}

	after, err := db.visitedPages(ctx)
	c.Pages = (after - before) / float64(t.Jobs)
	return c, err
}

// visitedPages returns how many pages of the schema the server has visited so far, or 0 for a file. It turns off
// the automatic vacuum of the schema's tables, whose visits would count too.
func (db database) visitedPages(ctx context.Context) (pages float64, _ error) {
	if !address.Is(string(db)) {
		return 0, nil
	}

	schema, server := address.Schema(string(db))
	conn, err := pgx.Connect(ctx, server)
	if err != nil {
		return 0, err
	}
	defer func() { _ = conn.Close(ctx) }()

	time.Sleep(300 * time.Millisecond) // the server's processes report their counts when they end
	var vacuumOff string
	err = conn.QueryRow(ctx, `
SELECT sum(heap_blks_hit + heap_blks_read + coalesce(idx_blks_hit + idx_blks_read, 0))::float8,
  string_agg(format('ALTER TABLE %s SET (autovacuum_enabled = off)', relid::regclass), ';')
FROM pg_statio_user_tables WHERE schemaname = $1`, schema).Scan(&pages, &vacuumOff)
	if err == nil {
		_, err = conn.Exec(ctx, vacuumOff)
	}
	return pages, err
}
