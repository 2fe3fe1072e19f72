// This program was written against the release 51aabd1. Never adapt it to a later one.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	deliverinbox "github.com/tundish-go/tundish/adapters/deliver_inbox"
	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
	sqlite "github.com/tundish-go/tundish/adapters/sqlite_wasm"
	"github.com/tundish-go/tundish/app"
	prompts "github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/delivery"
	"github.com/tundish-go/tundish/ports/storage"
)

const now = 1_800_000_000

type stoppedClock struct{}

func (stoppedClock) Now() time.Time         { return time.Unix(now, 0) }
func (stoppedClock) Elapsed() time.Duration { return 0 }

// These only have to compile.
var (
	_ delivery.Watcher
	_ storage.Care                                                    = (*sqlite.Store)(nil)
	_                                                                 = storage.QueueReader.CountAfter
	_                                                                 = app.Scheduled{Queue: "ci", Limit: 1}
	_                                                                 = inbox.Head{ID: 1, CreatedAt: now}
	_                                                                 = storage.LeaseQuery{Ended: &inbox.Expiry{}}
	_                                                                 = app.Message{Expires: inbox.Moment{}}
	_ func(storage.Reader, string) ([]inbox.Bound, error)             = storage.Reader.BoundBy
	_ func(storage.Reader, string, string) (inbox.Bound, bool, error) = storage.Reader.Bound
)

func main() {
	ctx := context.Background()
	var place *memory.Place = memory.New()
	file := must(sqlite.Open(ctx, "mail.db", sqlite.Options{}))
	defer file.Close()
	useInbox(ctx, place.Open())
	useInbox(ctx, file)
	useOutbox(ctx, place.Open())
	inboxRules()
	outboxRules()
}

func useInbox(ctx context.Context, store storage.Store) {
	mail := must(app.New(app.Options{Store: store, Expressions: jq.New(), Payloads: payload.New(), Clock: stoppedClock{}}))
	rules := inbox.DefaultRules("ci")
	rules.Share, rules.Consume, rules.Every = inbox.One, inbox.OnAck, 60
	must(mail.Subscribe(ctx, app.Subscribe{Name: "work", Subscriber: "ann", Rules: &rules}))
	pull := app.Pull{Subscription: "work", Subscriber: "ann"}
	fmt.Println("nothing is due:", must(mail.NextDue(ctx, pull)))
	for _, release := range []inbox.Moment{{}, must(inbox.ParseMoment("1h")), {In: 7200}} {
		must(mail.Publish(ctx, app.Message{Queue: "ci", Payload: []byte("1"), Release: release}))
	}
	fmt.Println("release:", must(mail.NextDue(ctx, pull))-now)
	var lookout *app.Lookout = must(mail.Lookout(pull))
	var sight app.Sight = must(lookout.Look(ctx))
	fmt.Println("in sight:", sight.Items)
	must(mail.Pull(ctx, pull, bufio.NewWriter(os.Stdout)))
	fmt.Println("lease:", must(mail.NextDue(ctx, pull))-now, "every:", must(mail.NextDue(ctx, app.Pull{Due: true, Subscriber: "ann"}))-now)

	must(0, store.Update(ctx, func(w storage.Writer) error {
		fmt.Println("bindings:", must(w.RemoveSubscription("work")).Bindings)
		var ripe inbox.Ripe = inbox.RipeAt(now + 3600)
		return w.Scheduled(storage.ScheduleQuery{Queue: "ci", Ripe: &ripe}, func(s inbox.Scheduled) (bool, error) {
			fmt.Println("ripe:", s.At-now)
			return true, nil
		})
	}))
}

func useOutbox(ctx context.Context, store *memory.Store) {
	service := must(prompts.New(prompts.Options{Store: store}))
	must(service.Accept(ctx, "web", "ses_1", "ann", "chat-1", "run the tests", nil))
	must(service.ParkWorkspace(ctx, "web", "moving"))
	status := must(service.Status(ctx))
	var aside []prompts.Aside = status.Holds
	var held []prompts.Holding = status.Leases
	fmt.Println("aside:", aside[0].Reason, "held:", len(held))

	publish := deliverinbox.PublisherFunc(func(_ context.Context, m deliverinbox.Message) error {
		_, err := fmt.Println("published to", m.Queue)
		return err
	})
	must(0, deliverinbox.Publisher(publish).Publish(ctx, deliverinbox.Message{Queue: "prompts"}))
	fmt.Println("zero:", *must(deliverinbox.New("prompts", publish)) == deliverinbox.Deliverer{})
}

func inboxRules() {
	rules := inbox.DefaultRules("ci")
	window := inbox.Window{
		Bound:  inbox.Bound{Subscription: inbox.Subscription{Name: "s", Rules: rules}, Binding: inbox.Binding{Subscription: "s", Subscriber: "ann"}},
		Lapsed: []int64{1}, Through: 5,
	}
	for i, verdict := range []inbox.Verdict{inbox.Passed, inbox.Failed, inbox.Lapsed, inbox.Matched} {
		item := inbox.Item{ID: int64(i + 2), Queue: "ci", Payload: []byte("true")}
		window.Items = append(window.Items, inbox.Judged{ID: item.ID, Verdict: verdict, Text: inbox.DefaultText(item)})
	}
	planner := inbox.NewPlanner(1000, now)
	planner.Add(window)
	plan := planner.Plan()
	fmt.Printf("%sready: %d lapsed: %v\n", plan.Output(), window.Ready(), plan.Batches[0].Lapsed)
	fmt.Println(inbox.ItemTextWithin(inbox.Item{ID: 6, Queue: "ci"}, inbox.OnAck, &inbox.Rendering{Text: "red"}, 100))

	lease := inbox.Lease{Item: 1, Owner: "ann", Granted: now, Until: now + 60, Attempts: 3}
	for _, at := range []int64{now, now + 60} {
		fmt.Println("lease:", inbox.ExpiryAt(at).Ended(lease), lease.Spent(rules, at), inbox.Overdue([]int64{1, 2}, []inbox.Lease{lease}, at))
	}
	fmt.Println("bytes:", inbox.MaxDedupeBytes, inbox.MaxQueueBytes)
}

func outboxRules() {
	config, start := outbox.DefaultConfig(), time.Unix(now, 0)
	lease := outbox.Lease{Token: "a", Until: start.Add(time.Minute)}
	var seen outbox.Sighting
	for _, elapsed := range []time.Duration{0, config.Patience(lease), time.Minute} {
		var free bool
		seen, free = config.See(seen, lease, start.Add(elapsed), elapsed)
		fmt.Println("after", elapsed, "lapsed:", lease.Lapsed(start.Add(elapsed)), "free:", free)
	}
	for _, wrong := range []outbox.Config{{LeaseTTL: 1}, {MaxVerifyAttempts: -1}, {Workers: 1000}} {
		_, err := wrong.Complete()
		field, _ := errors.AsType[*outbox.FieldError](err)
		fmt.Println("wrong:", field.Field)
	}
	fmt.Println("values:", int(outbox.Ship), int(outbox.Unasked))
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
