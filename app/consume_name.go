package app

import (
	"fmt"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/worker"
	"github.com/tundish-go/tundish/ports/storage"
)

// subscriptionFor returns the subscription that consumers with this name use for a queue, which may
// be empty. It never moves one. A queue keeps its own also when the name is free again, because its
// acks are there (LIB-2).
func subscriptionFor(r storage.Reader, name, queue string) (string, error) {
	if queue == "" {
		return name, nil
	}
	own, exists, err := r.Subscription(worker.QueueSubscription(name, queue))
	if err != nil {
		return name, err
	}
	if exists {
		return own.Name, checkNotMoved(own, queue)
	}
	named, exists, err := r.Subscription(name)
	if exists && named.Rules.Queue != queue {
		return worker.QueueSubscription(name, queue), err
	}
	return name, err
}

// consumerSubscription returns the subscription in which the consumers with a name have their leases on the items
// of a queue: the named one, or the one that was made for that queue (LIB-2.10). If there is neither,
// it returns the named one, which then reads another queue.
func consumerSubscription(r storage.Reader, name, queue string) (inbox.Subscription, error) {
	own, exists, err := r.Subscription(worker.QueueSubscription(name, queue))
	if err != nil {
		return own, err
	}
	named, err := requireSubscription(r, name)
	namedFits := err == nil && named.Rules.Queue == queue
	if !namedFits && exists && own.Rules.Queue == queue {
		return own, nil
	}
	return named, err
}

// checkNotMoved returns an error if a consumer has named a queue, and the subscription reads another.
func checkNotMoved(sub inbox.Subscription, queue string) error {
	if queue == "" || sub.Rules.Queue == queue {
		return nil
	}
	return &domain.Error{
		Code:   domain.Invalid,
		Text:   fmt.Sprintf("the subscription %q was moved from the queue %q to %q", sub.Name, queue, sub.Rules.Queue),
		Remedy: "move it back with tundish subscribe, or give the consumer another name or queue",
	}
}
