package storage

// SubscribedReader is a [Reader] that lists queues without parsing the rules of their
// subscriptions. It is optional. Each publish as a process asks for them.
type SubscribedReader interface {
	// Subscribed reports whether a subscription reads the queue.
	Subscribed(queue string) (bool, error)
	// SubscribedQueues returns each queue that a subscription reads, once, in any order.
	SubscribedQueues() ([]string, error)
}
