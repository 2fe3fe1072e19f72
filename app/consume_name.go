package app

import (
	"fmt"
	"hash/fnv"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// subscriptionFor returns the subscription that consumers with this name use for a queue, which may
// be empty. It never moves one. A queue keeps its own also when the name is free again, because its
// acks are there (LIB-2).
func subscriptionFor(r storage.Reader, name, queue string) (string, error) {
	if queue == "" {
		return name, nil
	}
	own, exists, err := r.Subscription(ownSubscription(name, queue))
	if err != nil {
		return name, err
	}
	if exists {
		return own.Name, movedFrom(own, queue)
	}
	named, exists, err := r.Subscription(name)
	if exists && named.Rules.Queue != queue {
		return ownSubscription(name, queue), err
	}
	return name, err
}

// ownSubscription returns a name such as billing.refunds-1a2b3c4d. The hash keeps it apart from
// names that people choose, and from those of queues that look the same once they are cut.
func ownSubscription(name, queue string) string {
	sum := fnv.New32a()
	_, _ = sum.Write([]byte(name + " " + queue)) // it never fails
	suffix := fmt.Sprintf("-%08x", sum.Sum32())
	return inbox.FitName(name+"."+queue, inbox.MaxNameBytes-len(suffix)) + suffix
}

// movedFrom returns an error if a consumer has named a queue, and the subscription reads another.
func movedFrom(sub inbox.Subscription, queue string) error {
	if queue == "" || sub.Rules.Queue == queue {
		return nil
	}
	return &domain.Error{
		Code:   domain.Invalid,
		Text:   fmt.Sprintf("the subscription %q was moved from the queue %q to %q", sub.Name, queue, sub.Rules.Queue),
		Remedy: "move it back with tundish subscribe, or give the consumer another name or queue",
	}
}
