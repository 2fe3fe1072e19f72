package inbox

// Delivery is the evidence that one of a subscriber's subscriptions delivered an item.
type Delivery struct {
	Subscription string
	Recorded     bool // the subscriber has an ack, a lease or a shown mark for the item in this subscription
	Matches      bool // the filter matches the item
}

// TakenFrom determines which of a subscriber's subscriptions delivered an item. It returns the subscription whose
// Delivery has Recorded set or, if none has, the subscription whose filter matches. ok is false unless exactly one
// subscription qualifies (ACK-1).
func TakenFrom(all []Delivery) (subscription string, ok bool) {
	for _, taken := range []func(Delivery) bool{
		func(d Delivery) bool { return d.Recorded },
		func(d Delivery) bool { return d.Matches },
	} {
		found := 0
		for _, d := range all {
			if taken(d) {
				found++
				subscription = d.Subscription
			}
		}
		if found > 0 {
			return subscription, found == 1
		}
	}
	return "", false
}
