package storage

// SubscribedReader is a [Reader] that lists queues without parsing the rules of their
// subscriptions. It is optional. Each publish as a process asks for them.
type SubscribedReader interface {
	// SubscribedInstead returns nothing if a subscription reads the queue. Otherwise it returns
	// each queue that one reads, once, in any order.
	SubscribedInstead(queue string) ([]string, error)
}
