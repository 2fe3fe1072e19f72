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

// setup says which queue to open, and how.
type setup struct {
	name, path string
	workers    int
	isNew      bool // the tables have to be created
	isEager    bool // poll at the shortest interval instead of the default
	hasAppDB   bool // for tundish; the others are in the application's database anyway
}

// queue is an open job queue. It stays open until the process ends.
type queue struct {
	publish func(context.Context, job) error
	work    func(ctx context.Context, handle func(job)) error // until ctx ends
}

// queueNames lists ours first.
func queueNames() []string { return []string{"tundish", "goqite", "backlite", "River"} }

func open(ctx context.Context, s setup) (queue, error) {
	if s.name == "tundish" {
		return openTundish(ctx, s)
	}
	db, err := openDatabase(ctx, s.path)
	if err != nil {
		return queue{}, err
	}
	switch s.name {
	case "goqite":
		return openGoqite(ctx, db, s)
	case "backlite":
		return openBacklite(db, s)
	case "River":
		return openRiver(ctx, db, s)
	}
	return queue{}, fmt.Errorf("the queue %q is none of %s", s.name, strings.Join(queueNames(), ", "))
}

func openDatabase(ctx context.Context, path string) (*sql.DB, error) {
	db, err := sql.Open("sqlite3", "file:"+path+"?_txlock=immediate")
	if err != nil {
		return nil, err
	}
	db.SetMaxOpenConns(1) // as goqite and River advise; so the settings hold for every statement
	_, err = db.ExecContext(ctx, "PRAGMA busy_timeout = 5000; PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; PRAGMA fullfsync = ON")
	return db, err
}

func openTundish(ctx context.Context, s setup) (_ queue, err error) {
	options := tundish.Options{Database: s.path, NoConfig: true}
	if s.hasAppDB {
		if options.AppDB, err = openDatabase(ctx, s.path+".app"); err != nil {
			return queue{}, err
		}
	}
	box, err := tundish.Open(ctx, options)
	if err != nil {
		return queue{}, err
	}
	rules := inbox.DefaultRules(queueName)
	rules.Share, rules.Consume, rules.Lease = inbox.One, inbox.OnAck, 30
	_, err = box.Subscribe(ctx, app.Subscribe{Name: queueName, Subscriber: "worker", Rules: &rules})
	return queue{
		publish: func(ctx context.Context, j job) error {
			payload, err := json.Marshal(j)
			if err == nil {
				_, err = box.Publish(ctx, tundish.Message{Queue: queueName, Payload: payload})
			}
			return err
		},
		work: func(ctx context.Context, handle func(job)) error {
			consumer := tundish.Consumer{Subscription: queueName, Subscriber: "worker", Workers: s.workers}
			return box.Consume(ctx, consumer, func(_ context.Context, d tundish.Delivery) error { return decodeAndHandle(d.Payload, handle) })
		},
	}, err
}

func openGoqite(ctx context.Context, db *sql.DB, s setup) (_ queue, err error) {
	if s.isNew {
		err = createGoqiteTable(ctx, db)
	}
	q := goqite.New(goqite.NewOpts{DB: db, Name: queueName})
	options := jobs.NewRunnerOpts{Queue: q, Limit: s.workers}
	if s.isEager {
		options.PollInterval = time.Microsecond
	}
	return queue{
		publish: func(ctx context.Context, j job) error {
			payload, err := json.Marshal(j)
			if err == nil {
				_, err = jobs.Create(ctx, q, queueName, goqite.Message{Body: payload})
			}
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
	client, err := backlite.NewClient(backlite.ClientConfig{DB: db, NumWorkers: s.workers, ReleaseAfter: time.Minute})
	if err == nil && s.isNew {
		err = client.Install()
	}
	return queue{
		publish: func(ctx context.Context, j job) error {
			_, err := client.Add(j).Ctx(ctx).Save()
			return err
		},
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
		Logger: silent, Workers: river.NewWorkers(), Queues: map[string]river.QueueConfig{river.QueueDefault: {MaxWorkers: s.workers}},
	}
	river.AddWorker(config.Workers, river.WorkFunc(func(_ context.Context, j *river.Job[job]) error {
		handler(j.Args)
		return nil
	}))
	if s.isEager {
		config.FetchCooldown, config.FetchPollInterval = river.FetchCooldownMin, river.FetchPollIntervalMin
	}
	client, err := river.NewClient(driver, config)
	return queue{
		publish: func(ctx context.Context, j job) error {
			_, err := client.Insert(ctx, j, nil)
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
