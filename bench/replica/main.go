// Command replica is one process of the fleet that bench measures, and that a test disturbs. It uses
// only the documented API, so it also builds against the last release. bench/river has its twin.
//
// Its arguments are an address, what it does, the number of its first job, and for how many
// milliseconds it publishes, or with "fill" how many jobs. It prints "ready", begins at the first byte
// of its input, stops publishing at the second, and stops at the input's end. Its other lines are events, with
// times in Unix microseconds:
//
//	published JOB TIME ID 0 BEGUN
//	refused JOB TIME 0
//	handled JOB TIME ID ATTEMPT BEGUN
//	failed JOB TIME ID ATTEMPT BEGUN
//	cancelled JOB TIME ID ATTEMPT BEGUN
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

const (
	queue   = "jobs"
	workers = 16
)

// replica is a process with workers. Its words say what else it does: fill, publish, enqueue, tx, seldom, steady,
// mixed, light, filter, fail and faults. With the word alone, it has no workers.
type replica struct {
	*tundish.Inbox
	words string
	conn  *pgx.Conn // for tx

	stopsPublishing *atomic.Bool
}

func (r replica) does(word string) bool { return strings.Contains(r.words, word) }

func main() {
	if err := run(context.Background(), os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "replica:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) (err error) {
	var first, amount int
	if _, err := fmt.Sscan(strings.Join(args[min(2, len(args)):], " "), &first, &amount); err != nil {
		return errors.New("give an address, what to do, the first job, and the milliseconds or jobs")
	}
	r := replica{words: args[1], stopsPublishing: new(atomic.Bool)}
	o := tundish.Options{Database: args[0], NoConfig: true, Retention: r.retention(), Log: slog.New(slog.DiscardHandler)}
	if r.Inbox, err = tundish.Open(ctx, o); err != nil {
		return err
	}
	defer r.Close()
	if r.does("fill") {
		return r.fill(ctx, args[0], first, amount)
	}
	if r.does("tx") {
		server, _, _ := strings.Cut(args[0], "&schema=")
		if r.conn, err = pgx.Connect(ctx, server); err != nil {
			return err
		}
		defer func() { _ = r.conn.Close(ctx) }()
	}

	report("ready")
	_, _ = os.Stdin.Read(make([]byte, 1))
	running, stop := context.WithCancel(ctx)
	go func() {
		_, _ = os.Stdin.Read(make([]byte, 1))
		r.stopsPublishing.Store(true)
		_, _ = io.Copy(io.Discard, os.Stdin)
		stop()
	}()
	tasks := []func(context.Context) error{func(context.Context) error { return r.publish(ctx, first, time.Duration(amount)*time.Millisecond) }}
	for _, queue := range r.queues() {
		if !r.does("alone") {
			tasks = append(tasks, func(ctx context.Context) error { return r.consume(ctx, queue) })
		}
	}
	if r.does("mixed") {
		tasks = append(tasks, r.chores()...)
	}
	return together(len(tasks), func(i int) error {
		err := tasks[i](running)
		if err != nil {
			stop()
		}
		return err
	})
}

// together runs n calls of do concurrently, and waits for them.
func together(n int, do func(i int) error) error {
	failures := make([]error, n)
	var calls sync.WaitGroup
	for i := range n {
		calls.Go(func() { failures[i] = do(i) })
	}
	calls.Wait()
	return errors.Join(failures...)
}

func report(words ...any) { _, _ = fmt.Fprintln(os.Stdout, words...) }

// message returns a job that passes the filter, except for every seventh among faults.
func (r replica) message(queue string, job int) tundish.Message {
	action := "opened"
	if r.does("faults") && job%7 == 0 {
		action = "closed"
	}
	return tundish.Message{Queue: queue, Payload: fmt.Appendf(nil, `{"action":%q,"number":%d,"text":"%0160d"}`, action, job, 0)}
}

// fill stores jobs in one batch for each queue. For replicas that publish, these only bring the queues to
// their limits, and the subscriptions begin after them.
func (r replica) fill(ctx context.Context, address string, first, jobs int) error {
	if !r.does("mixed") {
		return r.fillQueue(ctx, queue, first, jobs)
	}
	for _, queue := range r.queues() {
		if err := r.fillQueue(ctx, queue, first, mixedMaxItems); err != nil {
			return err
		}
	}
	return ageItems(ctx, address)
}

func (r replica) fillQueue(ctx context.Context, queue string, first, jobs int) (err error) {
	drafts := make([]app.Draft, jobs)
	for i := range drafts {
		if drafts[i], err = r.Prepare(ctx, r.message(queue, first+i)); err != nil {
			return err
		}
	}
	done, err := r.PublishAll(ctx, queue, drafts)
	if err == nil && r.does("publish") {
		rules := inbox.DefaultRules(queue)
		rules.Share, rules.Consume, rules.Start = inbox.One, inbox.OnAck, inbox.StartNew
		_, err = r.Subscribe(ctx, app.Subscribe{Name: r.consumer(queue).Subscription, Subscriber: "worker", Rules: &rules})
		return err
	}
	for i, p := range done {
		report("published", first+i, time.Now().UnixMicro(), p.ID)
	}
	return err
}

// publish stores one job after the other, or several at a time in a mixed service. Among faults it pauses,
// and goes on after an error, unless that may have ended its own connection.
func (r replica) publish(ctx context.Context, first int, length time.Duration) error {
	publishers, end := 1, time.Now().Add(length)
	if r.does("mixed") && r.conn == nil {
		publishers = mixedPublishers
	}

	err := together(publishers, func(i int) error {
		for job := first + i; r.does("publish") && time.Now().Before(end) && !r.stopsPublishing.Load(); job += publishers {
			begun := time.Now()
			err := r.publishJob(ctx, job)
			lockedOut := domain.CodeOf(err) == domain.Busy // nothing was stored, which only lowers the rate
			if goesOn := lockedOut || r.does("faults") && r.conn == nil; err != nil && !goesOn {
				return err
			}

			switch {
			case r.does("light"):
				time.Sleep(rand.N(time.Duration(publishers) * time.Second)) // two jobs a second
			case r.does("faults") || r.does("seldom"):
				time.Sleep(time.Duration(publishers) * 100 * time.Millisecond) // ten jobs a second
			case r.does("steady"):
				time.Sleep(time.Until(begun.Add(rand.N(640 * time.Millisecond)))) // 12.5 jobs a second from four publishers
			}
		}
		return nil
	})

	if err == nil {
		report("done")
	}
	return err
}

func (r replica) publishJob(ctx context.Context, job int) error {
	m := r.message(queue, job)
	if r.does("mixed") {
		m = r.mix(job, m)
	}
	begun := time.Now().UnixMicro()
	done, err := r.publishOne(ctx, m)
	if err != nil {
		if mayBeStored := errors.Is(err, storage.ErrUnknown) || r.conn != nil; !mayBeStored {
			report("refused", job, time.Now().UnixMicro(), 0)
		}
		return err
	}
	report("published", job, time.Now().UnixMicro(), done.ID, 0, begun)
	if m.Dedupe != "" && rand.N(repeatedEvery) == 0 {
		_, err = r.publishOne(ctx, m)
	}
	return err
}

func (r replica) publishOne(ctx context.Context, m tundish.Message) (done tundish.Published, err error) {
	if r.does("enqueue") {
		return done, r.enqueue(ctx, m)
	}
	if r.conn == nil {
		return r.Publish(ctx, m)
	}
	return done, pgx.BeginFunc(ctx, r.conn, func(tx pgx.Tx) error {
		_, err := r.PublishTx(ctx, tx, m)
		return err
	})
}

// enqueue publishes if it is built against a release that has no Enqueue.
func (r replica) enqueue(ctx context.Context, m tundish.Message) error {
	box, ok := any(r.Inbox).(interface {
		Enqueue(ctx context.Context, m tundish.Message) error
	})
	if ok {
		return box.Enqueue(ctx, m)
	}
	_, err := r.Publish(ctx, m)
	return err
}

// consume starts again if others have kept it from subscribing. On an overloaded machine, restarting the
// whole process would only lengthen the wait for the lock.
func (r replica) consume(ctx context.Context, queue string) error {
	for {
		if err := r.Consume(ctx, r.consumer(queue), r.handle); domain.CodeOf(err) != domain.Busy {
			return err
		}
	}
}

func (r replica) consumer(queue string) tundish.Consumer {
	c := tundish.Consumer{Subscription: "work-" + queue, Queue: queue, Workers: workers, Backoff: func(int) time.Duration { return time.Second }}
	if r.does("filter") {
		c.Subscription, c.Filter = "filtered-"+queue, `.payload.action == "opened"`
	}
	if r.does("faults") {
		c.Lease, c.MaxAttempts = 5*time.Second, 100
	}
	return c
}

func (r replica) handle(ctx context.Context, d tundish.Delivery) (err error) {
	if isPeriodic := d.Key != ""; isPeriodic {
		return nil
	}

	begun, event := time.Now().UnixMicro(), "handled"
	_, rest, _ := strings.Cut(string(d.Payload), `"number":`)
	number, _, _ := strings.Cut(rest, ",")
	job, err := strconv.Atoi(number)

	if r.does("faults") && job%10 == 1 { // long enough to be renewed
		select {
		case <-ctx.Done():
		case <-time.After(1500 * time.Millisecond):
		}
	}
	if r.does("mixed") {
		time.Sleep(5*time.Millisecond + rand.N(45*time.Millisecond)) // the job's work
		if job%deadEvery == 3 {
			err = tundish.Park(errors.New("it cannot succeed"))
		}
	}

	if r.does("fail") && job%20 == 0 && d.Attempt == 1 {
		event, err = "failed", errors.New("the first attempt fails")
	}
	if ctx.Err() != nil {
		event, err = "cancelled", ctx.Err()
	}

	report(event, job, time.Now().UnixMicro(), d.ID, d.Attempt, begun)
	return err
}
