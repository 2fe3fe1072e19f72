package service

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

// DeadLetter is an item that is parked because all of its attempts have failed, with its last error
// if one was stored.
type DeadLetter struct {
	inbox.Item
	Error string
}

// DeadLetters returns the newest limit items that are parked for a subscription or consumer with
// the given name, ordered from oldest to newest. A negative limit means all (VIEW-10).
func DeadLetters(ctx context.Context, in *app.Internal, name string, limit int64) (letters []DeadLetter, _ error) {
	subs, err := subscriptionsFor(ctx, in, name)
	if err != nil {
		return nil, err
	}

	for _, sub := range subs {
		err := listParked(ctx, in, sub, limit, func(v app.ItemView) {
			letter := DeadLetter{Item: v.Item}
			for _, f := range v.Failures {
				if f.Subscription == sub.Name {
					letter.Error = f.Error
				}
			}
			letters = append(letters, letter)
		})
		if err != nil {
			return nil, err
		}
	}

	slices.SortFunc(letters, func(a, b DeadLetter) int { return cmp.Compare(a.ID, b.ID) })
	if surplus := int64(len(letters)) - limit; limit >= 0 && surplus > 0 {
		letters = letters[surplus:]
	}
	return letters, nil
}

// subscriptionsFor returns the subscription with the given name, and the subscriptions that were
// created for consumers of that name on other queues (LIB-2.10).
func subscriptionsFor(ctx context.Context, in *app.Internal, name string) ([]inbox.Subscription, error) {
	if err := inbox.CheckSubscription(name); err != nil {
		return nil, err
	}

	all, err := ReadDirectory(ctx, in)
	if err != nil {
		return nil, err
	}
	subs := slices.DeleteFunc(slices.Clone(all.Subscriptions), func(sub inbox.Subscription) bool { return !jobs.MadeFor(name, sub.Name, sub.Rules.Queue) })
	if len(subs) > 0 {
		return subs, nil
	}

	var ofQueue []string
	for _, sub := range all.Subscriptions {
		if sub.Rules.Queue == name {
			ofQueue = append(ofQueue, sub.Name)
		}
	}
	if len(ofQueue) == 0 {
		return nil, newMissingSubscriptionError(name)
	}
	return nil, &domain.Error{
		Code: domain.NotFound, Text: fmt.Sprintf("there is no subscription %q", name), Remedy: "that is a queue, so use " + strings.Join(ofQueue, " or "),
	}
}

func listParked(ctx context.Context, in *app.Internal, sub inbox.Subscription, limit int64, yield func(app.ItemView)) error {
	return in.List(ctx, app.List{Queue: sub.Rules.Queue, Parked: true, Subscription: sub.Name, Limit: limit}, func(v app.ItemView) error {
		yield(v)
		return nil
	})
}

// Unparked is the result of Unpark for one item.
type Unparked struct {
	Item  int64
	Notes []string
}

// Unpark unparks the items of a request, or else, if all is set, those of UnparkAll. The result for an item has a note if
// it has expired. With all, it can return results together with an error.
func Unpark(ctx context.Context, in *app.Internal, request app.Unpark, all bool) (_ []Unparked, err error) {
	var done []int64
	if all {
		done, err = UnparkAll(ctx, in, request.Subscription)
	} else {
		done, err = in.Unpark(ctx, request)
	}
	return withUnparkNotes(ctx, in, done), err
}

// UnparkSeen is Unpark for a dead letter that a user has seen.
func UnparkSeen(ctx context.Context, in *app.Internal, job app.SeenJob) (Unparked, error) {
	if err := in.UnparkSeen(ctx, job); err != nil {
		return Unparked{}, err
	}
	return withUnparkNotes(ctx, in, []int64{job.Item})[0], nil
}

func withUnparkNotes(ctx context.Context, in *app.Internal, done []int64) (results []Unparked) {
	expiring := expiringRetries(ctx, in, done)
	isUnparked := func(lease inbox.Lease) bool { return lease.Attempts == 0 } // and not the retry of another subscription
	for _, item := range done {
		result := Unparked{Item: item}
		if slices.ContainsFunc(expiring[item], isUnparked) {
			result.Notes = []string{fmt.Sprintf("item %d has expired, so no pull delivers it; to run it, publish it again", item)}
		}
		results = append(results, result)
	}
	return results
}

// unparkBatch is the number of items in one transaction. It is small, so that other writers do not
// time out.
const unparkBatch = 100

// UnparkAll unparks all items that DeadLetters would return. It returns the ids of the unparked
// items, even together with an error (ACK-3).
func UnparkAll(ctx context.Context, in *app.Internal, name string) (done []int64, _ error) {
	subs, err := subscriptionsFor(ctx, in, name)
	if err != nil {
		return nil, err
	}
	for _, sub := range subs {
		var parked []int64
		if err := listParked(ctx, in, sub, -1, func(v app.ItemView) { parked = append(parked, v.ID) }); err != nil {
			return done, err
		}
		unparked, err := unparkInBatches(ctx, in, sub.Name, parked, unparkBatch)
		done = append(done, unparked...) // including the batches that were committed before an error
		if err != nil {
			return done, err
		}
	}
	return done, nil
}

// unparkInBatches unparks items in transactions of the given size. If an item was acked, unparked
// or removed in the meantime, its batch fails, and is retried item by item.
func unparkInBatches(ctx context.Context, in *app.Internal, subscription string, items []int64, size int) (done []int64, _ error) {
	for batch := range slices.Chunk(items, size) {
		unparked, err := in.Unpark(ctx, app.Unpark{Subscription: subscription, Items: batch})
		if domain.CodeOf(err) == domain.NotFound {
			err = nil
			if size > 1 {
				unparked, err = unparkInBatches(ctx, in, subscription, batch, 1)
			}
		}
		done = append(done, unparked...)
		if err != nil {
			return done, err
		}
	}
	return done, nil
}
