package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/tundish-go/tundish"
)

// row is one line of the table. Its rate is that of its jobs, each of which has a key.
type row struct {
	name          string
	jobs          int64
	publishers    int
	inTransaction bool
	workers       workers
	textBytes     int    // unless 0, each payload is a string of that length
	synchronous   string // that setting of the service's SQLite database; empty for FULL
}

// workers says when the jobs are handled, and so what is timed.
type workers int

const (
	none workers = iota
	afterward
	meanwhile
)

func rows() []row {
	return []row{
		{name: "publishes, 1 goroutine", jobs: 1500, publishers: 1},
		{name: "publishes, 16 goroutines", jobs: 8000, publishers: 16},
		{name: "jobs from a full queue", jobs: 6000, publishers: 16, workers: afterward},
		{name: "publishes in transactions", jobs: 1500, publishers: 1, inTransaction: true},
		{name: "jobs from a backlog of transactions", jobs: 4000, publishers: 1, inTransaction: true, workers: afterward},
		{name: "jobs of transactions, while they are published", jobs: 1500, publishers: 1, inTransaction: true, workers: meanwhile},
		{name: "jobs of unsynced transactions, 1 goroutine", jobs: 8000, publishers: 1, inTransaction: true, workers: meanwhile, synchronous: "NORMAL"},
		{name: "jobs of unsynced transactions, 16 goroutines", jobs: 8000, publishers: 16, inTransaction: true, workers: meanwhile, synchronous: "NORMAL"},
		{name: "publishes of 16 MiB", jobs: 4, publishers: 1, textBytes: 16<<20 - 100},
		{name: "jobs of 16 MiB", jobs: 4, publishers: 1, workers: afterward, textBytes: 16<<20 - 100},
	}
}

// service has an inbox, and a database of its own with a table of orders.
type service struct {
	box *tundish.Inbox
	db  *sql.DB
}

func open(ctx context.Context, folder, server string, r row) (s service, err error) {
	options := tundish.Options{Database: filepath.Join(folder, "inbox.db"), NoConfig: true}
	setup := "CREATE TABLE IF NOT EXISTS release_orders (number bigint)"
	if server != "" {
		options.Database = server + "&schema=release_" + strings.ToLower(rand.Text())
		s.db, err = sql.Open("pgx", server)
	} else {
		setup = "PRAGMA busy_timeout = 5000; PRAGMA journal_mode = WAL; PRAGMA synchronous = " + cmp.Or(r.synchronous, "FULL") + "; " + setup
		s.db, err = sql.Open("sqlite3", "file:"+filepath.Join(folder, "app.db")+"?_txlock=immediate")
	}
	if err != nil {
		return s, err
	}

	s.db.SetMaxOpenConns(1)
	if _, err := s.db.ExecContext(ctx, setup); err != nil {
		return s, err
	}

	if r.inTransaction && server == "" {
		options.AppDB = s.db
	}
	s.box, err = tundish.Open(ctx, options)
	return s, err
}

func (r row) measure(ctx context.Context, server string) (rate float64, err error) {
	folder, err := os.MkdirTemp("", "release")
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(folder)) }()
	s, err := open(ctx, folder, server, r)
	if err != nil {
		return 0, err
	}
	defer s.box.Close()

	worked, began := make(chan error, 1), time.Now()
	if r.workers == meanwhile {
		go func() { worked <- s.work(ctx, r.jobs) }()
	}
	if err := s.publishAll(ctx, r); err != nil {
		return 0, err
	}
	switch r.workers {
	case afterward:
		began = time.Now()
		err = s.work(ctx, r.jobs)
	case meanwhile:
		err = <-worked
	case none:
	}
	return float64(r.jobs) / time.Since(began).Seconds(), err
}

func (s service) publishAll(ctx context.Context, r row) error {
	var next atomic.Int64
	var publishers sync.WaitGroup
	errs := make([]error, r.publishers)
	for i := range errs {
		publishers.Go(func() {
			for number := next.Add(1); number <= r.jobs && errs[i] == nil; number = next.Add(1) {
				errs[i] = s.publish(ctx, strconv.FormatInt(number, 10), r)
			}
		})
	}
	publishers.Wait()
	return errors.Join(errs...)
}

func (s service) publish(ctx context.Context, number string, r row) error {
	m := tundish.Message{Queue: "orders", Key: &number, Payload: []byte(`{"order": ` + number + `}`)}
	if r.textBytes > 0 {
		m.Payload = []byte(`"` + strings.Repeat("x", r.textBytes) + `"`)
	}

	if !r.inTransaction {
		_, err := s.box.Publish(ctx, m)
		return err
	}

	tx, err := s.db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	if _, err = tx.ExecContext(ctx, "INSERT INTO release_orders VALUES ($1)", number); err == nil {
		_, err = s.box.PublishSQLTx(ctx, tx, m)
	}
	if err != nil {
		return errors.Join(err, tx.Rollback())
	}
	return tx.Commit()
}

// work returns when sixteen workers have handled a number of jobs.
func (s service) work(ctx context.Context, jobs int64) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var handled atomic.Int64
	return s.box.Consume(ctx, tundish.Consumer{Subscription: "shipping", Queue: "orders", Workers: 16}, func(context.Context, tundish.Delivery) error {
		if handled.Add(1) == jobs {
			stop()
		}
		return nil
	})
}
