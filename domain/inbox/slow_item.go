package inbox

import (
	"encoding/json"
	"fmt"
	"hash/fnv"
)

// This file decides what happens to an item for whose filter or template a pull had too little time.
//
// Such an item stays unread, because the machine may only have been busy. But it must not slow every hook, so after
// two timeouts they leave it to pulls that have more time (PULL-15.13).

// SlowItemPrefix is the name prefix of the states that store [SlowItem] records.
const SlowItemPrefix = "tundish/slow-item/"

// Hooks skip an item once it has timed out twice. They retry it with a backoff that doubles after each further timeout,
// so that the item is delivered even if no wake process is running.
const (
	timeoutsToLeave     = 2
	firstPauseSeconds   = 60
	longestPauseSeconds = 3600
)

// SlowItem describes the last item whose filter or template timed out for one binding. The zero value means that no
// item has timed out.
type SlowItem struct {
	Subscription string `json:"subscription"`
	Subscriber   string `json:"subscriber"`
	Item         int64  `json:"item"`
	Expressions  uint32 `json:"expressions"` // a checksum of the filter and the template
	Timeouts     int    `json:"timeouts"`
	At           int64  `json:"at"`             // Unix time of the last timeout
	Told         bool   `json:"told,omitempty"` // the subscriber has been sent [SlowItem.Message]
}

// SlowItemState returns the name of the state that stores a binding's [SlowItem].
func SlowItemState(b Binding) string { return SlowItemPrefix + b.Subscription + "/" + b.Subscriber }

// ParseSlowItem parses the data of a stored state. If the data is missing or damaged, it returns the zero value, so the
// item is tried as usual.
func ParseSlowItem(data []byte) (r SlowItem) {
	if json.Unmarshal(data, &r) != nil {
		return SlowItem{}
	}
	return r
}

// AfterTimeout returns the updated record after an item times out at the Unix time now.
func (r SlowItem) AfterTimeout(b BoundSubscription, item, now int64) SlowItem {
	expressions := checksum(b.Subscription.Rules)
	if r.Item != item || r.Expressions != expressions {
		r = SlowItem{Subscription: b.Binding.Subscription, Subscriber: b.Binding.Subscriber, Item: item, Expressions: expressions}
	}
	r.Timeouts++
	r.At = now
	return r
}

// IsLasting reports whether the item has timed out often enough that someone should be notified.
func (r SlowItem) IsLasting() bool { return r.Timeouts >= timeoutsToLeave }

// HoldsUp reports whether the item is blocking its subscriber: it has timed out repeatedly, it is still unread, and the
// filter and template have not changed since.
func (r SlowItem) HoldsUp(rules Rules, position int64) bool {
	return r.IsLasting() && r.Expressions == checksum(rules) && r.Item > position
}

// IsLeft reports whether a hook that runs at the Unix time now should skip the item without evaluating it.
func (r SlowItem) IsLeft(rules Rules, now int64) bool {
	if !r.IsLasting() || r.Expressions != checksum(rules) {
		return false
	}
	doublings := min(r.Timeouts-timeoutsToLeave, 10)
	pause := min(int64(firstPauseSeconds)<<doublings, longestPauseSeconds)
	return r.At <= now && now < r.At+pause
}

// Message returns a notice that tells the subscriber how to retrieve the item. pull is the command line to suggest.
func (r SlowItem) Message(pull string) string {
	return fmt.Sprintf("Item %d of your subscription %s takes longer to filter than a hook may run, perhaps because this machine is busy. "+
		"It stays unread, with the items after it. Unless it has arrived meanwhile, run: %s\nThis message needs no reply.", r.Item, r.Subscription, pull)
}

func checksum(rules Rules) uint32 {
	sum := fnv.New32a()
	_, _ = sum.Write([]byte(rules.Filter + "\x00" + rules.Template)) // it never fails
	return sum.Sum32()
}
