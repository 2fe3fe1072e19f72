package app

import (
	"context"
	"maps"
	"slices"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Names of queues and keys in an old database may not be allowed any more. They are
// imported unchanged (STO-6).

func (r *reading) subscription(text []byte) error {
	var line subscriptionLine
	if err := decode(text, &line); err != nil {
		return err
	}
	if err := inbox.CheckSubscription(line.Name); err != nil {
		return err
	}
	if _, twice := r.bound[line.Name]; twice {
		return malformed("there is a subscription %s before", line.Name)
	}
	rules, err := inbox.ParseRules(string(line.Rules))
	if err != nil {
		return malformed("%v", err)
	}
	sub := inbox.Subscription{
		Name: line.Name, Rules: rules, Scan: line.Scan, LastError: line.LastError, Unreported: line.Counts,
	}
	r.bound[line.Name] = []string{}
	bindings := make([]inbox.Binding, 0, len(line.Bindings))
	fine, ahead := natural(line.Scan, line.Dropped, line.Errors, line.Parked), line.Scan
	for _, b := range line.Bindings {
		if err := inbox.CheckSubscriber(b.Subscriber); err != nil {
			return err
		}
		if slices.Contains(r.bound[line.Name], b.Subscriber) {
			return malformed("%s is bound twice", b.Subscriber)
		}
		r.bound[line.Name] = append(r.bound[line.Name], b.Subscriber)
		fine = fine && natural(b.Position, b.LastPull, b.Dropped, b.Errors, b.Parked, b.JudgedAfter, b.JudgedThrough)
		ahead = max(ahead, b.Position, b.JudgedThrough)
		bindings = append(bindings, b.binding(line.Name))
	}
	switch {
	case !fine:
		return malformed("a number is out of range")
	case ahead > r.top: // later items would be skipped
		return malformed("a position is ahead of the last item, %d", r.top)
	}
	return r.sink.subscription(sub, bindings)
}

func (r *reading) item(ctx context.Context, text []byte) error {
	var line itemLine
	if err := decode(text, &line); err != nil {
		return err
	}
	switch {
	case line.ID < 1 || !natural(line.ID):
		return malformed("the id %d is out of range", line.ID)
	case line.ID <= r.last:
		return malformed("the id %d comes after %d", line.ID, r.last)
	case line.ID > r.top:
		return malformed("the id %d is above the last one, %d", line.ID, r.top)
	}
	r.last = line.ID
	var err error
	if line.Payload, err = r.content(line.Queue, line.Payload); err != nil {
		return err
	}
	if err := r.attached(line); err != nil {
		return err
	}
	if err := r.failures(line); err != nil {
		return err
	}
	return r.sink.item(ctx, line)
}

// content checks the queue and the payload, and returns the payload in canonical form.
func (r *reading) content(queue string, payload []byte) ([]byte, error) {
	switch {
	case queue == "":
		return nil, malformed("there is no queue")
	case len(payload) == 0:
		return nil, malformed("there is no payload")
	}
	canonical, err := r.in.payloads.Canonical(payload, MaxPayloadDepth)
	if err != nil {
		return nil, &domain.Error{Code: domain.Payload, Text: "the payload is not valid JSON", Err: err}
	}
	return canonical, nil
}

// attached checks the acks, leases and shown marks of an item, and gives them its id.
func (r *reading) attached(line itemLine) error {
	claimed := map[string]bool{} // subscriptions that have an ack or a lease
	for i, a := range line.Acks {
		err := r.claim(claimed, a.Subscription)
		if err == nil {
			err = inbox.CheckSubscriber(a.Owner)
		}
		if err == nil && a.Note != "" {
			err = inbox.CheckNote(a.Note)
		}
		if err != nil {
			return err
		}
		line.Acks[i].Item = line.ID
	}
	acked := maps.Clone(claimed)
	for i, l := range line.Leases {
		err := r.claim(claimed, l.Subscription)
		if err == nil && l.Owner != "" { // without an owner it was given back by a nack
			err = inbox.CheckSubscriber(l.Owner)
		}
		if err == nil && !natural(l.Attempts) {
			err = malformed("the number of attempts %d is out of range", l.Attempts)
		}
		if err != nil {
			return err
		}
		line.Leases[i].Item = line.ID
	}
	for i, m := range line.Shown {
		if acked[m.Subscription] {
			return malformed("the subscription %s has acked it, and shown it to %s", m.Subscription, domain.Shorten(m.Subscriber))
		}
		if !slices.Contains(r.bound[m.Subscription], m.Subscriber) {
			return malformed("%q is not bound to %q", domain.Shorten(m.Subscriber), domain.Shorten(m.Subscription))
		}
		line.Shown[i].Item = line.ID
	}
	return nil
}

// claim returns an error if a subscription has a second ack or lease on an item.
func (r *reading) claim(claimed map[string]bool, subscription string) error {
	if _, there := r.bound[subscription]; !there {
		return malformed("there is no subscription %q before", domain.Shorten(subscription))
	}
	if claimed[subscription] {
		return malformed("the subscription %s has more than one ack or lease", subscription)
	}
	claimed[subscription] = true
	return nil
}

func (r *reading) dedupe(text []byte) error {
	var line dedupeLine
	if err := decode(text, &line); err != nil {
		return err
	}
	if err := inbox.CheckDedupe(line.ID); err != nil {
		return err
	}
	switch {
	case line.Queue == "":
		return malformed("there is no queue")
	case !natural(line.Item, line.Scheduled) || (line.Item == 0) == (line.Scheduled == 0):
		return malformed("it names neither an item nor a scheduled message, or both")
	}
	return r.sink.dedupe(line.Dedupe)
}

func (r *reading) scheduled(text []byte) error {
	var line scheduledLine
	if err := decode(text, &line); err != nil {
		return err
	}
	switch {
	case line.Number < 1 || !natural(line.Number):
		return malformed("the number %d is out of range", line.Number)
	case r.waits[line.Number]:
		return malformed("the number %d is there twice", line.Number)
	}
	r.waits[line.Number] = true
	if line.Dedupe != "" {
		if err := inbox.CheckDedupe(line.Dedupe); err != nil {
			return err
		}
	}
	waiting := line.scheduled()
	var err error
	if waiting.Payload, err = r.content(line.Queue, line.Payload); err != nil {
		return err
	}
	return r.sink.scheduled(waiting)
}
