package app

import (
	"math"
	"slices"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Version 2 of an export adds two kinds of states: remembered limits, and the reasons of dead
// letters (CARE-7).

// readStates comes before the header, whose version depends on them.
func (x *exporting) readStates(r storage.Reader, now int64) (err error) {
	states := asStateReader(r)
	if states == nil {
		return nil
	}
	if x.held, err = heldLimits(states); x.unlessDamaged(err) != nil {
		return err
	}
	x.held = slices.DeleteFunc(x.held, func(l QueueLimit) bool { return x.queue != "" && l.Queue != x.queue })
	x.failures = map[int64][]inbox.Failure{}
	subs, err := r.Subscriptions()
	for _, sub := range subs {
		if sub.Broken != "" || x.queue != "" && sub.Rules.Queue != x.queue {
			continue
		}
		parked, err := parkedLeases(r, sub, now, math.MaxInt32)
		if err != nil {
			return err
		}
		for step := range slices.Chunk(parked, stepItems) {
			if err := x.readFailures(r, step); err != nil {
				return err
			}
		}
	}
	return err
}

// readFailures reads the failures of leases together. If one is damaged, it reads them one by one,
// so that only this one is left out.
func (x *exporting) readFailures(r storage.Reader, leases []inbox.Lease) error {
	failures, err := failuresOf(r, leases)
	if domain.CodeOf(err) == domain.Corrupt && len(leases) > 1 {
		for single := range slices.Chunk(leases, 1) {
			if err := x.readFailures(r, single); err != nil {
				return err
			}
		}
		return nil
	}
	for _, f := range failures {
		x.failures[f.Item] = append(x.failures[f.Item], f)
	}
	return x.unlessDamaged(err)
}

// unlessDamaged notes a state that cannot be read, and returns any other error (STO-5).
func (x *exporting) unlessDamaged(err error) error {
	if domain.CodeOf(err) != domain.Corrupt {
		return err
	}
	x.done.Skipped = append(x.done.Skipped, err.Error())
	return nil
}

func (x *exporting) version() int {
	if len(x.held)+len(x.failures) == 0 {
		return plainVersion
	}
	return formatVersion
}

func (x *exporting) limits(storage.ArchiveReader) error {
	for _, limit := range x.held {
		if err := x.write(limitLine{typeLimit, limit}); err != nil {
			return err
		}
	}
	return nil
}

func (r *reading) limit(text []byte) error {
	var line limitLine
	if err := decode(text, &line); err != nil {
		return err
	}
	switch {
	case r.version == plainVersion:
		return malformed("an export of version %d has no limits", r.version)
	case line.Queue == "" || line.Owner == "":
		return malformed("there is no queue, or no owner")
	case !natural(line.MaxItems, line.MaxAge):
		return malformed("a number is out of range")
	}
	return r.sink.limit(line.QueueLimit)
}

// failures checks the failures of an item, and gives them its id.
func (r *reading) failures(line itemLine) error {
	for i, f := range line.Failures {
		at := slices.IndexFunc(line.Leases, func(l inbox.Lease) bool { return l.Subscription == f.Subscription })
		switch {
		case r.version == plainVersion:
			return malformed("an export of version %d has no failures", r.version)
		case at < 0:
			return malformed("there is a failure in the subscription %q, but no lease", domain.Shorten(f.Subscription))
		}
		line.Failures[i] = inbox.Lease{Subscription: f.Subscription, Item: line.ID, Attempts: f.Attempt}.Failure(f.Error, f.At)
	}
	return nil
}

func (p *importing) limit(l QueueLimit) error {
	if asStateWriter(p.tx) == nil {
		return errNoStates
	}
	_, _, err := p.in.changeLimits(p.tx, l.Queue, func() string { return l.Owner }, l.Retention())
	return err
}
