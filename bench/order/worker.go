package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/tundish-go/tundish"
)

// task is what a measured process does.
type task struct {
	Database database
	Jobs     int
	// OnlyLinesUp parks the first job of each key, so that all other jobs come to wait behind those.
	OnlyLinesUp bool
}

// cost is what a task has taken.
type cost struct {
	Pages     float64 // for each job: written on SQLite, and visited on PostgreSQL
	Megabytes float64 // the most memory that the process had
	Rate      float64 // jobs a second
}

// sqlitePageBytes is the page size of a new file.
const sqlitePageBytes = 2048

// work does a task, and prints its cost as JSON.
func work(ctx context.Context, text string) error {
	var t task
	if err := json.Unmarshal([]byte(text), &t); err != nil {
		return err
	}

	var c cost
	err := t.Database.withInbox(ctx, func(box *tundish.Inbox) (err error) {
		if t.OnlyLinesUp {
			return lineUp(ctx, box, int64(t.Jobs))
		}
		c.Rate, err = handle(ctx, box, int64(t.Jobs))
		return err
	})

	written, writtenErr := processFigure("io", "wchar:")
	kilobytes, memoryErr := processFigure("status", "VmHWM:")
	if err := errors.Join(err, writtenErr, memoryErr); err != nil {
		return err
	}

	c.Pages, c.Megabytes = written/sqlitePageBytes/float64(t.Jobs), kilobytes*1024/1e6
	return json.NewEncoder(os.Stdout).Encode(c)
}

func consumer() tundish.Consumer {
	return tundish.Consumer{Subscription: subscription, Workers: 8, Log: slog.New(slog.DiscardHandler)}
}

// handle finishes jobs, and returns their rate from the first to the last.
func handle(ctx context.Context, box *tundish.Inbox, jobs int64) (rate float64, _ error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var handled atomic.Int64
	var first, last time.Time
	err := box.Consume(ctx, consumer(), func(context.Context, tundish.Delivery) error {
		switch handled.Add(1) {
		case 1:
			first = time.Now()
		case jobs:
			last = time.Now()
			stop()
		}
		return nil
	})
	return float64(jobs-1) / last.Sub(first).Seconds(), err
}

// lineUp parks each job that it gets, until it gets one without a key that it has put behind the backlog.
func lineUp(ctx context.Context, box *tundish.Inbox, backlog int64) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	if _, err := box.Publish(ctx, tundish.Message{Queue: queue, Payload: []byte("null")}); err != nil {
		return err
	}
	return box.Consume(ctx, consumer(), func(_ context.Context, d tundish.Delivery) error {
		if d.ID <= backlog {
			return tundish.Park(nil)
		}
		stop()
		return nil
	})
}

// processFigure returns the number after a label in a file of /proc/self.
func processFigure(file, label string) (figure float64, _ error) {
	text, err := os.ReadFile("/proc/self/" + file)
	if err != nil {
		return 0, err
	}
	_, rest, _ := strings.Cut(string(text), label)
	_, err = fmt.Sscan(rest, &figure)
	return figure, err
}
