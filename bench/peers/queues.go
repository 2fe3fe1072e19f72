//go:build unix

package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/mikestefanello/backlite"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riversqlite"
	"github.com/riverqueue/river/rivermigrate"
	"maragu.dev/goqite"
	"maragu.dev/goqite/jobs"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

const queueName = "jobs"

// job is the payload for all queues. As JSON, it has 200 bytes.
type job struct {
	Sent int64 // in Unix nanoseconds
	Text string
}

func newJob() job { return job{time.Now().UnixNano(), strings.Repeat("x", 162)} }

func (j job) ageMS() float64 { return 1000 * time.Since(time.Unix(0, j.Sent)).Seconds() }

func (j job) encode() []byte {
	payload, _ := json.Marshal(j) // a number and a string cannot fail
	return payload
}

// Kind implements [river.JobArgs].
func (job) Kind() string { return queueName }

// Config implements [backlite.Task].
func (job) Config() backlite.QueueConfig {
	return backlite.QueueConfig{Name: queueName, MaxAttempts: 3}
}

func decodeAndHandle(payload []byte, handle func(job)) error {
	var j job
	err := json.Unmarshal(payload, &j)
	if err == nil {
		handle(j)
	}
	return err
}

// setup says which queue to open, and for which row.
type setup struct {
	row         row
	queue, path string
	isNew       bool // the tables have to be created
}

// queue is an open job queue.
type queue struct {
	publish     func(context.Context, job) error
	publishIn   func(context.Context, *sql.Tx, job) error
	afterCommit func()                                            // nil unless the queue must be told
	work        func(ctx context.Context, handle func(job)) error // until ctx ends
	close       func() error                                      // nil if the queue needs no closing
}

// queueNames lists ours first.
func queueNames() []string { return []string{"tundish", "goqite", "backlite", "River"} }

// open opens a queue. The peers keep their tables in the application's database, and tundish has a file beside it.
func open(ctx context.Context, s setup) (q queue, err error) {
	db, err := openDatabase(ctx, s)
	if err != nil {
		return queue{}, err
	}

	switch s.queue {
	case "tundish":
		q, err = openTundish(ctx, db, s)
	case "goqite":
		q, err = openGoqite(ctx, db, s)
	case "backlite":
		q, err = openBacklite(db, s)
	case "River":
		q, err = openRiver(ctx, db, s)
	default:
		err = fmt.Errorf("the queue %q is none of %s", s.queue, strings.Join(queueNames(), ", "))
	}

	if err == nil && s.row.inTransaction {
		q.publish = func(ctx context.Context, j job) error { return placeOrder(ctx, db, q, j) }
		_, err = db.ExecContext(ctx, "CREATE TABLE IF NOT EXISTS orders (placed INTEGER)")
	}
	return q, err
}

func openTundish(ctx context.Context, db *sql.DB, s setup) (queue, error) {
	options := tundish.Options{Database: s.path + ".inbox", NoConfig: true}
	if s.row.inTransaction {
		options.AppDB = db
	}

	box, err := tundish.Open(ctx, options)
	if err == nil && s.isNew {
		err = growLog(func(filler []byte) error {
			_, err := box.Publish(ctx, tundish.Message{Queue: "filler", Payload: filler})
			return err
		})
	}
	if err != nil {
		return queue{}, err
	}

	rules := inbox.DefaultRules(queueName)
	rules.Share, rules.Consume, rules.Lease = inbox.One, inbox.OnAck, 30
	_, err = box.Subscribe(ctx, app.Subscribe{Name: queueName, Subscriber: "worker", Rules: &rules})

	return queue{
		publish: func(ctx context.Context, j job) error {
			_, err := box.Publish(ctx, tundish.Message{Queue: queueName, Payload: j.encode()})
			return err
		},
		publishIn: func(ctx context.Context, tx *sql.Tx, j job) error {
			_, err := box.PublishSQLTx(ctx, tx, tundish.Message{Queue: queueName, Payload: j.encode()})
			return err
		},
		work: func(ctx context.Context, handle func(job)) error {
			consumer := tundish.Consumer{Subscription: queueName, Subscriber: "worker", Workers: s.row.workers}
			return box.Consume(ctx, consumer, func(_ context.Context, d tundish.Delivery) error { return decodeAndHandle(d.Payload, handle) })
		},
		close: box.Close,
	}, err
}

func openGoqite(ctx context.Context, db *sql.DB, s setup) (_ queue, err error) {
	if s.isNew {
		err = createGoqiteTable(ctx, db)
	}

	q := goqite.New(goqite.NewOpts{DB: db, Name: queueName})
	options := jobs.NewRunnerOpts{Queue: q, Limit: s.row.workers}
	if s.row.isRate {
		options.PollInterval = time.Microsecond
	}

	return queue{
		publish: func(ctx context.Context, j job) error {
			_, err := jobs.Create(ctx, q, queueName, goqite.Message{Body: j.encode()})
			return err
		},
		publishIn: func(ctx context.Context, tx *sql.Tx, j job) error {
			_, err := jobs.CreateTx(ctx, tx, q, queueName, goqite.Message{Body: j.encode()})
			return err
		},
		work: func(ctx context.Context, handle func(job)) error {
			runner := jobs.NewRunner(options)
			runner.Register(queueName, func(_ context.Context, payload []byte) error { return decodeAndHandle(payload, handle) })
			runner.Start(ctx)
			return nil
		},
	}, err
}

// createGoqiteTable runs the schema that goqite ships as a file of its module.
func createGoqiteTable(ctx context.Context, db *sql.DB) error {
	folder, err := exec.CommandContext(ctx, "go", "list", "-m", "-f", "{{.Dir}}", "maragu.dev/goqite").Output()
	if err != nil {
		return fmt.Errorf("cannot find goqite's schema; run this in bench/peers: %w", err)
	}
	schema, err := os.ReadFile(filepath.Join(strings.TrimSpace(string(folder)), "schema_sqlite.sql"))
	if err == nil {
		_, err = db.ExecContext(ctx, string(schema))
	}
	return err
}

func openBacklite(db *sql.DB, s setup) (queue, error) {
	client, err := backlite.NewClient(backlite.ClientConfig{DB: db, NumWorkers: s.row.workers, ReleaseAfter: time.Minute})
	if err == nil && s.isNew {
		err = client.Install()
	}

	return queue{
		publish: func(ctx context.Context, j job) error {
			_, err := client.Add(j).Ctx(ctx).Save()
			return err
		},
		publishIn: func(ctx context.Context, tx *sql.Tx, j job) error {
			_, err := client.Add(j).Ctx(ctx).Tx(tx).Save()
			return err
		},
		afterCommit: client.Notify,
		work: func(ctx context.Context, handle func(job)) error {
			client.Register(backlite.NewQueue(func(_ context.Context, j job) error {
				handle(j)
				return nil
			}))
			client.Start(ctx)
			<-ctx.Done()
			return nil
		},
	}, err
}

func openRiver(ctx context.Context, db *sql.DB, s setup) (queue, error) {
	driver, silent := riversqlite.New(db), slog.New(slog.DiscardHandler)
	migrator, err := rivermigrate.New(driver, &rivermigrate.Config{Logger: silent})
	if err == nil && s.isNew {
		_, err = migrator.Migrate(ctx, rivermigrate.DirectionUp, nil)
	}
	if err != nil {
		return queue{}, err
	}

	var handler func(job) // set before the client starts
	config := &river.Config{
		Logger: silent, Workers: river.NewWorkers(), Queues: map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: s.row.workers}},
	}
	river.AddWorker(config.Workers, river.WorkFunc(func(_ context.Context, j *river.Job[job]) error {
		handler(j.Args)
		return nil
	}))
	if s.row.isRate {
		config.FetchCooldown, config.FetchPollInterval = river.FetchCooldownMin, river.FetchPollIntervalMin
	}

	client, err := river.NewClient(driver, config)
	return queue{
		publish: func(ctx context.Context, j job) error {
			_, err := client.Insert(ctx, j, nil)
			return err
		},
		publishIn: func(ctx context.Context, tx *sql.Tx, j job) error {
			_, err := client.InsertTx(ctx, tx, j, nil)
			return err
		},
		work: func(ctx context.Context, handle func(job)) error {
			handler = handle
			if err := client.Start(ctx); err != nil {
				return err
			}
			<-client.Stopped()
			return nil
		},
	}, err
}
