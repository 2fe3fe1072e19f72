package private

// Subscriptions is the part of [Inbox] that changes the rules of subscriptions.
type Subscriptions[Subscribed any] interface{}
