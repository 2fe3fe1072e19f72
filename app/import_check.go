package app

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
)

// The parser does not validate the names of queues and keys. An old database may have names that
// are no longer allowed, and they are imported unchanged (STO-6).

func (p *exportParser) parseSubscription(text []byte) error {
	var line subscriptionLine
	if err := decodeStrict(text, &line); err != nil {
		return err
	}
	if err := inbox.CheckSubscription(line.Name); err != nil {
		return err
	}
	if _, twice := p.subscribers[line.Name]; twice {
		return malformed("there is a subscription %s before", line.Name)
	}
	rules, err := inbox.ParseRules(string(line.Rules))
	if err != nil {
		return malformed("%v", err)
	}
	sub := inbox.Subscription{
		Name: line.Name, Rules: rules, Scan: line.Scan, LastError: line.LastError, Unreported: line.Counts,
	}

	p.subscribers[line.Name] = []string{}
	bindings := make([]inbox.Binding, 0, len(line.Bindings))
	valid := inRange(line.Scan, line.Dropped, line.Errors, line.Parked)
	furthest := line.Scan
	for _, b := range line.Bindings {
		if err := inbox.CheckSubscriber(b.Subscriber); err != nil {
			return err
		}
		if slices.Contains(p.subscribers[line.Name], b.Subscriber) {
			return malformed("%s is bound twice", b.Subscriber)
		}
		p.subscribers[line.Name] = append(p.subscribers[line.Name], b.Subscriber)
		valid = valid && inRange(b.Position, b.LastPull, b.Dropped, b.Errors, b.Parked, b.JudgedAfter, b.JudgedThrough)
		furthest = max(furthest, b.Position, b.JudgedThrough)
		bindings = append(bindings, b.binding(line.Name))
	}

	switch {
	case !valid:
		return malformed("a number is out of range")
	case furthest > p.maxItemID: // later items would be skipped
		return malformed("a position is ahead of the last item, %d", p.maxItemID)
	case line.Paused && p.version < pausesVersion:
		return malformed("an export of version %d has no pauses", p.version)
	case line.Paused && !jobs.CanPause(rules):
		return malformed("the subscription %s is paused, although it has no jobs", line.Name)
	case line.HasUnfilteredWorker && p.version < historyVersion:
		return malformed("an export of version %d has no unfiltered workers", p.version)
	case line.HasWorker && p.version < workersVersion:
		return malformed("an export of version %d does not record workers", p.version)
	}
	sub.Paused = line.Paused
	marks := workerMarks{hasWorker: line.HasWorker, hasUnfilteredWorker: line.HasUnfilteredWorker}
	return p.sink.subscription(importedSubscription{Subscription: sub, bindings: bindings, marks: marks})
}

func (p *exportParser) parseItem(ctx context.Context, text []byte) error {
	var line itemLine
	if err := decodeStrict(text, &line); err != nil {
		return err
	}

	switch {
	case line.ID < 1 || !inRange(line.ID):
		return malformed("the id %d is out of range", line.ID)
	case line.ID <= p.lastItemID:
		return malformed("the id %d comes after %d", line.ID, p.lastItemID)
	case line.ID > p.maxItemID:
		return malformed("the id %d is above the last one, %d", line.ID, p.maxItemID)
	}
	p.lastItemID = line.ID

	var err error
	if line.Payload, err = p.canonicalPayload(line.Queue, line.Payload); err != nil {
		return err
	}
	if err := p.checkClaims(line); err != nil {
		return err
	}
	if line.Failures, err = p.parseFailures(line); err != nil {
		return err
	}
	return p.sink.item(ctx, line)
}

// canonicalPayload checks that a line has a queue and a valid payload, and returns the payload in
// canonical form.
func (p *exportParser) canonicalPayload(queue string, payload []byte) ([]byte, error) {
	switch {
	case queue == "":
		return nil, malformed("there is no queue")
	case len(payload) == 0:
		return nil, malformed("there is no payload")
	}
	canonical, err := p.in.payloads.Canonical(payload, MaxPayloadDepth)
	if err != nil {
		return nil, &domain.Error{Code: domain.Payload, Text: "the payload is not valid JSON", Err: err}
	}
	return canonical, nil
}

// checkClaims validates the acks, leases and shown marks of an item, and sets their item ids.
func (p *exportParser) checkClaims(line itemLine) error {
	claimed := map[string]bool{} // subscriptions that have an ack or a lease
	for i, a := range line.Acks {
		err := p.addClaim(claimed, a.Subscription)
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
		err := p.addClaim(claimed, l.Subscription)
		if err == nil && l.Owner != "" { // without an owner it was given back by a nack
			err = inbox.CheckSubscriber(l.Owner)
		}
		if err == nil && !inRange(l.Attempts) {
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
		if !slices.Contains(p.subscribers[m.Subscription], m.Subscriber) {
			return malformed("%q is not bound to %q", domain.Shorten(m.Subscriber), domain.Shorten(m.Subscription))
		}
		line.Shown[i].Item = line.ID
	}
	return nil
}

// addClaim records in claimed that a subscription has an ack or a lease on the current item. It
// returns an error if the subscription is unknown or already has one.
func (p *exportParser) addClaim(claimed map[string]bool, subscription string) error {
	if _, there := p.subscribers[subscription]; !there {
		return malformed("there is no subscription %q before", domain.Shorten(subscription))
	}
	if claimed[subscription] {
		return malformed("the subscription %s has more than one ack or lease", subscription)
	}
	claimed[subscription] = true
	return nil
}

func (p *exportParser) parseDedupe(text []byte) error {
	var line dedupeLine
	if err := decodeStrict(text, &line); err != nil {
		return err
	}
	if err := inbox.CheckDedupe(line.ID); err != nil {
		return err
	}
	hasItem, hasScheduled := line.Item != 0, line.Scheduled != 0
	switch {
	case line.Queue == "":
		return malformed("there is no queue")
	case !inRange(line.Item, line.Scheduled) || hasItem == hasScheduled:
		return malformed("it names neither an item nor a scheduled message, or both")
	}
	return p.sink.dedupe(line.Dedupe)
}

func (p *exportParser) parseScheduled(text []byte) error {
	var line scheduledLine
	if err := decodeStrict(text, &line); err != nil {
		return err
	}

	switch {
	case line.Number < 1 || !inRange(line.Number):
		return malformed("the number %d is out of range", line.Number)
	case p.scheduledNumbers[line.Number]:
		return malformed("the number %d is there twice", line.Number)
	}
	p.scheduledNumbers[line.Number] = true

	if line.Dedupe != "" {
		if err := inbox.CheckDedupe(line.Dedupe); err != nil {
			return err
		}
	}

	waiting := line.scheduled()
	var err error
	if waiting.Payload, err = p.canonicalPayload(line.Queue, line.Payload); err != nil {
		return err
	}
	return p.sink.scheduled(waiting)
}

func (p *exportParser) parseLimit(text []byte) error {
	var line limitLine
	if err := decodeStrict(text, &line); err != nil {
		return err
	}
	switch {
	case p.version < limitsVersion:
		return malformed("an export of version %d has no limits", p.version)
	case line.Queue == "" || line.Owner == "":
		return malformed("there is no queue, or no owner")
	case !inRange(line.MaxItems, line.MaxAge):
		return malformed("a number is out of range")
	}
	return p.sink.limit(line.QueueLimit)
}

func (p *exportParser) parsePeriodic(text []byte) error {
	var line periodicLine
	if err := decodeStrict(text, &line); err != nil {
		return err
	}
	if p.version < historyVersion {
		return malformed("an export of version %d has no periodic jobs", p.version)
	}
	if err := line.check(); err != nil {
		return err
	}

	id := line.jobID()
	if p.periodicIDs[id] {
		return malformed("the periodic job %q is there twice", domain.Shorten(cmp.Or(line.Key, id)))
	}
	p.periodicIDs[id] = true
	return p.sink.periodic(line)
}
