package storage

// SubscribedReader is a [Reader] that lists the subscribed queues without parsing the rules of
// their subscriptions. It is optional, and speeds up each run of tundish publish, which uses the
// list to warn of a misspelled queue.
type SubscribedReader interface {
	// SubscribedInstead returns nothing if a subscription reads the given queue. Otherwise it
	// returns all queues that have a subscription, each once, in any order.
	SubscribedInstead(queue string) ([]string, error)
}
