package memory

import (
	"cmp"

	"github.com/tundish-go/tundish/domain/inbox"
)

func (r reader) Bound(subscription, subscriber string) (inbox.BoundSubscription, bool, error) {
	binding, ok := r.bindings.Get(bindingKey{subscription, subscriber})
	if !ok {
		return inbox.BoundSubscription{}, false, nil
	}
	return r.bound(binding), true, nil
}

func (r reader) BoundBy(subscriber string) ([]inbox.BoundSubscription, error) {
	var all []inbox.BoundSubscription
	for _, binding := range r.bindings.Pick(func(b inbox.Binding) bool { return b.Subscriber == subscriber }, bySubscriptionAndSubscriber) {
		all = append(all, r.bound(binding))
	}
	return all, nil
}

func (r reader) bound(binding inbox.Binding) inbox.BoundSubscription {
	sub, _ := r.subscriptions.Get(binding.Subscription) // PutBinding has checked that it exists
	return inbox.BoundSubscription{Subscription: sub, Binding: binding, Newest: r.newest(sub.Rules.Queue)}
}

func (r reader) Bindings(subscription string) ([]inbox.Binding, error) {
	return r.bindings.Pick(func(b inbox.Binding) bool { return b.Subscription == subscription }, bySubscriptionAndSubscriber), nil
}

func bySubscriptionAndSubscriber(a, b inbox.Binding) int {
	return cmp.Or(cmp.Compare(a.Subscription, b.Subscription), cmp.Compare(a.Subscriber, b.Subscriber))
}

func (w writer) PutBinding(binding inbox.Binding) error {
	if _, ok := w.subscriptions.Get(binding.Subscription); !ok {
		return misuse("binding of %q to unknown subscription %q", binding.Subscriber, binding.Subscription)
	}
	w.bindings.Put(bindingKey{binding.Subscription, binding.Subscriber}, binding)
	return nil
}

func (w writer) RemoveBinding(subscription, subscriber string) error {
	binding := bindingKey{subscription, subscriber}
	w.bindings.Remove(func(key bindingKey) bool { return key == binding })
	w.shown.Remove(func(key shownKey) bool { return key.bindingKey == binding })
	return nil
}

func (r reader) LastDelivery(subscriber string) (int64, error) {
	at, _ := r.deliveries.Get(subscriber)
	return at, nil
}

func (w writer) NextPull(subscriber string, at int64) (int64, error) {
	w.deliveries.Put(subscriber, at)
	w.lastPull++
	return w.lastPull, nil
}
