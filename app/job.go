package app

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/worker"
	"github.com/tundish-go/tundish/ports/storage"
)

// Job is an item with what has become of it (LIB-11). Its Failures have the last error in each
// subscription, until the job is done there.
type Job struct {
	ItemView
	// States has the job's state in each existing subscription that divides its items among workers,
	// by name. Subscriptions that give every subscriber each item keep no such record.
	States map[string]JobState
}

// JobState is "waiting", "running", "retrying", "done", "dead" or "skipped". Package tundish has
// constants for these.
type JobState string

// State returns the job's state for the consumers with a Subscription, also if [Inbox.Consume] has
// given them a separate subscription for this queue. If none of them has ever started, the job is
// waiting. A mistyped name looks the same; States lists the subscriptions that exist.
func (j Job) State(subscription string) JobState {
	return cmp.Or(j.States[worker.QueueSubscription(subscription, j.Queue)], j.States[subscription], "waiting")
}

// MarshalJSON returns [Job.JSON], which is what tundish show --json prints. The zero Job is null.
func (j Job) MarshalJSON() ([]byte, error) {
	if j.Payload == nil {
		return []byte("null"), nil
	}
	return j.JSON(), nil
}

// JSON is [ItemView.JSON] with the further field states, if there are any.
func (j Job) JSON() []byte {
	object := j.ItemView.JSON()
	if len(j.States) == 0 {
		return object
	}
	return fmt.Appendf(bytes.TrimSuffix(object, []byte("}")), `,"states":%s}`, domain.JSON(j.States))
}

// Job returns the item with an id, and its state in each subscription. If it never existed, or
// retention has removed it, the error has code domain.NotFound.
func (in *Inbox) Job(ctx context.Context, id int64) (Job, error) {
	return in.readJob(ctx, func(r storage.Reader) (inbox.Item, error) { return requireItem(r, id) })
}

// JobByKey is [Inbox.Job] for the newest message with a key in a queue. A message that is still
// scheduled counts as newer than all items, and has the ID 0. An index finds the items, but the
// queue's scheduled messages are searched one by one.
func (in *Inbox) JobByKey(ctx context.Context, queue, key string) (Job, error) {
	if err := cmp.Or(inbox.CheckQueue(queue), inbox.CheckKey(key)); err != nil {
		return Job{}, err
	}
	return in.readJob(ctx, func(r storage.Reader) (inbox.Item, error) { return newestWithKey(r, queue, key) })
}

func newestWithKey(r storage.Reader, queue, key string) (newest inbox.Item, err error) {
	var number int64
	err = r.Scheduled(storage.ScheduleQuery{Queue: queue, HeadsOnly: true}, func(s inbox.Scheduled) (bool, error) {
		if s.Key != nil && *s.Key == key {
			number = s.Number
		}
		return true, nil
	})
	if err != nil {
		return newest, err
	}
	if number != 0 {
		message, err := scheduledByNumber(r, number)
		return message.Released(0), err
	}

	err = r.Scan(storage.Scan{Queue: queue, Key: &key, Descending: true, Limit: 1}, func(item inbox.Item) (bool, error) {
		newest = item
		return false, nil
	})
	if err == nil && newest.ID == 0 {
		err = &domain.Error{
			Code: domain.NotFound, Text: fmt.Sprintf("the queue %q has no item with the key %q", queue, key),
			Remedy: "it was never published, or retention has removed it",
		}
	}
	return newest, err
}

// readJob finds an item and reads its states, on one snapshot.
func (in *Inbox) readJob(ctx context.Context, find func(storage.Reader) (inbox.Item, error)) (j Job, err error) {
	err = in.store.View(ctx, func(r storage.Reader) (err error) {
		if j.Item, err = find(r); err != nil {
			return err
		}
		if j.Acks, err = r.Acks([]int64{j.ID}); err != nil {
			return err
		}
		leases, err := r.LeasesOn([]int64{j.ID})
		if err != nil {
			return err
		}
		if j.Failures, err = failuresOfLeases(r, leases); err != nil {
			return err
		}
		subs, err := r.SubscriptionsOn(j.Queue)
		j.States = jobStates(j.ItemView, subs, leases, in.now())
		return err
	})
	return j, err
}

func jobStates(item ItemView, subs []inbox.Subscription, leases []inbox.Lease, now int64) map[string]JobState {
	states := map[string]JobState{}
	for _, sub := range subs {
		if sub.Rules.Share != inbox.One {
			continue
		}
		facts := worker.JobFacts{Subscription: sub, Item: item.Item}
		facts.Acked = slices.ContainsFunc(item.Acks, func(a inbox.Ack) bool { return a.Subscription == sub.Name })
		if i := slices.IndexFunc(leases, func(l inbox.Lease) bool { return l.Subscription == sub.Name }); i >= 0 {
			facts.Lease = &leases[i]
		}
		states[sub.Name] = JobState(facts.StateAt(now))
	}
	return states
}
