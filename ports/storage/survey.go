package storage

import "github.com/tundish-go/tundish/domain/inbox"

// SurveyReader reads data about all subscriptions in bulk. There may be thousands of them, and a separate query for
// each would take seconds on a server.
type SurveyReader interface {
	// AllBindings returns the bindings of all subscriptions, sorted by subscription, then subscriber.
	AllBindings() ([]inbox.Binding, error)
	// LastDeliveries is like LastDelivery, but covers all subscribers that have ever received an item.
	LastDeliveries() (map[string]int64, error)
	// Claims returns a summary for each subscription that has acks or leases, keyed by name.
	Claims() (map[string]Claims, error)
	// Backlogs returns the backlog after each of the positions, in the same order. It should be as
	// fast for a long queue as for a short one, provided that items with higher ids were created
	// later.
	Backlogs(positions []QueuePosition) ([]Backlog, error)
}

// Claims summarizes the acks and leases of a subscription.
type Claims struct {
	Leased bool  // the subscription has leases, parked or not
	Last   int64 // the highest id of an item with an ack or a lease
}

// QueuePosition is a position in a queue, just after an item. If After is 0, the position is before the first item.
type QueuePosition struct {
	Queue string
	After int64
}

// Backlog summarizes the items after a position. It is zero if there are none.
type Backlog struct {
	Count     int64
	First     int64 // the lowest id
	CreatedAt int64 // when the first item was created, in Unix seconds
}
