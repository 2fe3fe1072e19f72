package rpcserver

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/rpc"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/trouble"
)

type consumeInput struct {
	Subscription string  `json:"subscription" jsonschema:"the subscription whose items are handled"`
	As           string  `json:"as,omitempty" jsonschema:"the subscriber who leases and acks them"`
	Queue        string  `json:"queue,omitempty" jsonschema:"create the subscription on this queue, or update its lease and max_attempts"`
	Filter       string  `json:"filter,omitempty" jsonschema:"a jq expression that selects the items; only subscribe changes a stored one"`
	Lease        string  `json:"lease,omitempty" jsonschema:"how long the items of a dead consumer wait, such as 1m"`
	MaxAttempts  int     `json:"max_attempts,omitempty" jsonschema:"attempts at an item before it is parked"`
	Workers      int     `json:"workers,omitempty" jsonschema:"how many jobs may be open at once"`
	Backoff      []int64 `json:"backoff,omitempty" jsonschema:"seconds to wait after each failed attempt; the last one repeats"`
	Drain        string  `json:"drain,omitempty" jsonschema:"how long jobs may go on at shutdown, such as 20s or 0"`
	Timeout      string  `json:"timeout,omitempty" jsonschema:"abort a job after this time, such as 5m"`
	DeleteAfter  string  `json:"delete_after,omitempty" jsonschema:"delete an item this long after its ack, such as 24h"`
	OrderByKey   bool    `json:"order_by_key,omitempty" jsonschema:"run the jobs of one key in order"`
}

// consumer validates the input, and converts it into the settings of a consumer.
func (i consumeInput) consumer() (c app.Consumer, err error) {
	c = app.Consumer{
		Subscription: i.Subscription,
		Queue:        i.Queue,
		Filter:       i.Filter,
		MaxAttempts:  i.MaxAttempts,
		Workers:      i.Workers,
		OrderByKey:   i.OrderByKey,
	}

	hasRules := i.Filter != "" || i.Lease != "" || i.MaxAttempts != 0
	if hasRules && i.Queue == "" {
		return c, domain.Invalidf("name the queue, or leave them out to keep the stored rules", "filter, lease and max_attempts need queue")
	}
	if i.OrderByKey && i.Queue == "" {
		return c, domain.Invalidf("name the queue, or leave it out to keep the stored rules", "order_by_key needs queue")
	}

	if pauses := i.Backoff; len(pauses) > 0 {
		if slices.Min(pauses) < 0 || slices.Max(pauses) > inbox.MaxDuration {
			return c, domain.Invalidf("give 0 seconds to 36500 days", "backoff %s is out of range", domain.Shorten(domain.JSON(pauses)))
		}
		c.Backoff = func(attempt int) time.Duration {
			return time.Duration(pauses[min(attempt, len(pauses))-1]) * time.Second
		}
	}

	if c.Lease, err = optionalDuration("lease", i.Lease); err != nil {
		return c, err
	}
	if c.Timeout, err = optionalDuration("timeout", i.Timeout); err != nil {
		return c, err
	}
	if c.DeleteAfter, err = optionalDuration("delete_after", i.DeleteAfter); err != nil {
		return c, err
	}

	if i.Drain == "0" {
		c.Drain = -1 // cancel the handlers at once; 0 would mean the default
		return c, nil
	}
	c.Drain, err = optionalDuration("drain", i.Drain)
	return c, err
}

// optionalDuration parses the named argument as a duration. An empty text gives 0.
func optionalDuration(argument, text string) (time.Duration, error) {
	if text == "" {
		return 0, nil
	}
	seconds, err := inbox.ParseDuration(text)
	return time.Duration(seconds) * time.Second, rpc.ArgumentError(argument, err)
}

// consume runs a consumer whose handlers are in the caller's process, until the call is cancelled
// or the input ends (RPC-6). Each item goes to the caller as a "handle" notification, and its
// result comes back in a "finish" call.
func (s *server) consume(ctx context.Context, c *rpc.Call, input consumeInput) (none struct{}, err error) {
	consumer, err := input.consumer()
	if err != nil {
		return none, err
	}
	// Unlike in other methods, the subscriber does not default to the name of the caller's session.
	// Under that name, the session's hooks would pull the items that are meant for the consumer.
	consumer.Subscriber = cmp.Or(input.As, s.deps.Subscriber)
	consumer.Log = noteLogger(s.deps.Note)
	if !s.consumers.TryRLock() { // the server is shutting down
		return none, context.Canceled
	}
	defer s.consumers.RUnlock()
	c.Yield()

	var stopper sync.WaitGroup
	defer stopper.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	stopper.Go(func() {
		select {
		case <-ctx.Done():
		case <-s.conn.InputEnded():
		case <-s.conn.Stopped():
		}
		stop()
	})
	return none, s.deps.Service.Inbox.Consume(ctx, consumer, func(ctx context.Context, d app.Delivery) error {
		err := s.handle(ctx, input.Subscription, d)
		if errors.Is(err, trouble.ErrHandlerGone) {
			stop() // now, before this worker takes another item
		}
		return err
	})
}

// jobRow describes one attempt at an item, as the parameters of a "handle" notification.
type jobRow struct {
	Job          int64        `json:"job"`
	Subscription string       `json:"subscription"`
	Item         int64        `json:"item"`
	Queue        string       `json:"queue"`
	Key          string       `json:"key,omitempty"`
	Payload      rpc.Document `json:"payload"`
	CreatedAt    int64        `json:"created_at"`
	ExpiresAt    int64        `json:"expires_at,omitempty"`
	Attempt      int          `json:"attempt"`
}

// handle sends an item to the caller, and waits for its result. If ctx ends, it asks the caller to
// abort the job but keeps waiting. It returns trouble.ErrHandlerGone if the connection ends first.
func (s *server) handle(ctx context.Context, subscription string, d app.Delivery) error {
	result := make(chan error, 1)
	s.mu.Lock()
	s.lastJob++
	job := s.lastJob
	s.jobs[job] = result
	s.mu.Unlock()

	row := jobRow{
		Job: job, Subscription: subscription, Item: d.ID, Queue: d.Queue, Key: d.Key,
		CreatedAt: d.CreatedAt.Unix(), ExpiresAt: max(d.ExpiresAt.Unix(), 0), Attempt: d.Attempt,
	}
	s.notify("handle", rpc.EncodeWithPayloads(row, rpc.Document(d.Payload)))

	for cancelled := ctx.Done(); ; {
		select {
		case err := <-result:
			return err
		case <-cancelled:
			cancelled = nil
			s.notify("abort", json.RawMessage(domain.JSON(map[string]int64{"job": job})))
			continue
		case <-s.conn.InputEnded():
		case <-s.conn.Stopped():
		}
		// The connection has ended. If a result arrived just before that, the next iteration
		// returns it.
		if len(result) == 0 {
			return trouble.ErrHandlerGone
		}
	}
}

// notify writes a notification. It builds the line itself, because package jsonrpc would scan a job's payload once more.
func (s *server) notify(method string, params json.RawMessage) {
	head := `{"jsonrpc":"2.0","method":"` + method + `","params":`
	if err := s.conn.WriteFrame(slices.Concat([]byte(head), params, []byte("}\n"))); err != nil {
		s.endAfterFailedWrite(err)
	}
}

type finishInput struct {
	Job        int64  `json:"job" jsonschema:"the number from the notification handle"`
	Error      string `json:"error,omitempty" jsonschema:"why the job failed or is postponed; without it, the item is acked"`
	Park       bool   `json:"park,omitempty" jsonschema:"park the item at once, with the error"`
	RetryAfter string `json:"retry_after,omitempty" jsonschema:"try again after this time, such as 30s; the attempt does not count"`
}

// result converts the input into the error that a Go handler would have returned for the job. err
// is not nil if the input itself is invalid.
func (i finishInput) result() (result, err error) {
	if i.Error != "" {
		result = errors.New(i.Error)
	}
	switch {
	case i.Park && i.RetryAfter != "":
		return nil, domain.Invalidf("give one of them", "park and retry_after exclude each other")
	case i.Park:
		return app.Park(result), nil
	case i.RetryAfter != "":
		pause, err := optionalDuration("retry_after", i.RetryAfter)
		if result != nil {
			return fmt.Errorf("%s: %w", i.Error, app.RetryAfter(pause)), err
		}
		return app.RetryAfter(pause), err
	}
	return result, nil
}

// finish receives the result of a job. The consumer stores it with its next commit.
func (s *server) finish(_ context.Context, _ *rpc.Call, input finishInput) (none struct{}, err error) {
	result, err := input.result()
	if err != nil {
		return none, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	job := s.jobs[input.Job]
	if job == nil {
		return none, domain.Invalidf("finish each job once", "job %d is not open", input.Job)
	}
	delete(s.jobs, input.Job)
	job <- result
	return none, nil
}

// noteLogger returns a logger that passes each record to note as one line, which begins with its level (RPC-6.3).
func noteLogger(note noteWriter) *slog.Logger {
	return slog.New(slog.NewTextHandler(note, &slog.HandlerOptions{ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey {
			return slog.Attr{}
		}
		return a
	}}))
}

// noteWriter is an io.Writer that turns each write into one note.
type noteWriter func(format string, args ...any)

func (note noteWriter) Write(line []byte) (int, error) {
	note("%s", strings.TrimSpace(string(line)))
	return len(line), nil
}
