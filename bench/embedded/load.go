package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// load is crowd for goroutines that share one Inbox, whose queues are at the default limit. It says
// "ready" on standard error, and begins when its input ends.
func load(ctx context.Context, what, number, path string, n int) error {
	clients, err := strconv.Atoi(number)
	if err != nil {
		return err
	}
	if what == "tx" {
		return publishInTransactions(ctx, path, clients, time.Duration(n)*time.Millisecond)
	}

	store, err := openPlace(ctx, path)
	if err != nil {
		return err
	}
	defer store.Close()

	o := app.Options{Store: store, Expressions: jq.New(), Payloads: payload.New()}
	queues, items := 1, int(inbox.DefaultRetention().MaxItems)
	switch what {
	case "wrapped": // a wrapper sees each transaction, so no publish is optimistic
		o.Store = struct{ place }{store}
	case "queues":
		queues = 8
	}

	mail, err := app.New(o)
	for q := 0; q < queues && err == nil; q++ {
		err = fillQueue(ctx, mail, fmt.Sprint("q", q), items)
	}

	if what == "enqueue-kept" && err == nil {
		err = subscribeAtEnd(ctx, mail, "q0")
	}

	publish := loadPublisher(ctx, mail, what, queues)
	for i := 0; i < warmUp && err == nil && what != "work"; i++ {
		err = publish(i, i)
	}
	if err != nil {
		return err
	}

	finish := app.InternalOf(mail).FinishEnqueues
	finish()
	awaitStart()
	switch length := time.Duration(n) * time.Millisecond; what {
	case "consume", "work": // the second publishes nothing first
		return consume(ctx, mail, clients, n)
	case "soak", "soak-workers":
		return soak(ctx, mail, path, length, clients, what == "soak-workers", publish)
	default:
		return publishFor(length, clients, publish, finish)
	}
}

// loadPublisher returns the function with which a client of [load] stores one job.
func loadPublisher(ctx context.Context, mail *app.Inbox, what string, queues int) func(client, _ int) error {
	var sent atomic.Int64
	return func(client, _ int) error {
		m := app.Message{Queue: "q" + strconv.Itoa(client%queues), Payload: []byte(small())}
		if what == "dedupe" {
			m.Dedupe = fmt.Sprint(os.Getpid(), sent.Add(1))
		}
		if strings.HasPrefix(what, "enqueue") {
			return mail.Enqueue(ctx, m)
		}
		_, err := mail.Publish(ctx, m)
		return err
	}
}

// awaitStart lets several processes begin together, when their input ends.
func awaitStart() {
	fmt.Fprintln(os.Stderr, "ready")
	_, _ = io.Copy(io.Discard, os.Stdin)
}

// warmUp is how often a process publishes before the time is taken, as in bench/river.
const warmUp = 100

// fillQueue gives an empty queue its items, and the subscription of a worker who is not running. So
// retention counts losses, and nothing holds it back.
func fillQueue(ctx context.Context, mail *app.Inbox, queue string, items int) error {
	counts, err := mail.Queues(ctx)
	if err != nil || slices.ContainsFunc(counts, func(c inbox.QueueCount) bool { return c.Queue == queue }) {
		return err
	}
	rules := inbox.DefaultRules(queue)
	rules.Share, rules.Consume = inbox.One, inbox.OnAck
	if _, err := mail.Subscribe(ctx, app.Subscribe{Name: queue, Subscriber: "w", Rules: &rules}); err != nil {
		return err
	}
	draft, err := mail.Prepare(ctx, app.Message{Queue: queue, Payload: []byte(small())})
	if err == nil {
		_, err = mail.PublishAll(ctx, queue, slices.Repeat([]app.Draft{draft}, items))
	}
	return errors.Join(err, mail.Unsubscribe(ctx, queue, "w"))
}

// subscribeAtEnd gives a filled queue a subscriber that has passed its items. The size limit then removes those, but
// keeps all new ones, as it does while a service's workers are down.
func subscribeAtEnd(ctx context.Context, mail *app.Inbox, queue string) error {
	if _, err := mail.Subscribe(ctx, app.Subscribe{Name: queue, Subscriber: "w"}); err != nil {
		return err
	}
	_, err := mail.Seek(ctx, app.Seek{Subscription: queue, Subscriber: "w", To: inbox.Place{New: true}})
	return err
}

// publishFor calls publish from several goroutines for some time, and prints the figures. The time of
// finish counts too, because Enqueue would otherwise leave much of its work until after a short run.
func publishFor(length time.Duration, clients int, publish func(client, count int) error, finish func()) error {
	took, failed := make([][]time.Duration, clients), make([]error, clients)
	var all sync.WaitGroup
	begun := time.Now()
	for i := range clients {
		all.Go(func() {
			for failed[i] == nil && time.Since(begun) < length {
				begun := time.Now()
				failed[i] = publish(i, len(took[i]))
				took[i] = append(took[i], time.Since(begun))
			}
		})
	}
	all.Wait()

	ended := time.Now()
	finish()
	return report(slices.Concat(took...), length+time.Since(ended), errors.Join(failed...))
}

// consume prints how many items were handled in a second. As in bench/river, the time runs from the
// first call of a handler to the last.
func consume(ctx context.Context, mail *app.Inbox, workers, n int) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()

	var handled atomic.Int64
	var first, last time.Time
	err := mail.Consume(ctx, app.Consumer{Subscription: "q0", Workers: workers, Log: slog.New(slog.DiscardHandler)}, func(context.Context, app.Delivery) error {
		switch handled.Add(1) {
		case 1:
			first = time.Now()
		case int64(n):
			last = time.Now()
			stop()
		}
		return nil
	})

	if err == nil {
		_, err = fmt.Fprintln(os.Stdout, float64(n-1)/last.Sub(first).Seconds())
	}
	return err
}
