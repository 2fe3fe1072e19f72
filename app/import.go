package app

import (
	"context"
	"io"
	"maps"
	"slices"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Imported is the result of an import.
type Imported struct {
	Subscriptions int64 `json:"subscriptions"`
	Bindings      int64 `json:"bindings"`
	Items         int64 `json:"items"`
	Scheduled     int64 `json:"scheduled"`
	First         int64 `json:"first_id"` // id of the first item, or 0 without items
	Last          int64 `json:"last_id"`  // id of the last item, or 0 without items
	Expired       int64 `json:"expired"`  // expired items that ImportItems has left out
	Waiting       int64 `json:"waiting"`  // scheduled messages that ImportItems has left out
}

// Import stores an export with its ids. The inbox must have no items, subscriptions or
// scheduled messages. If anything is wrong, nothing is stored. Source is read twice
// from its current position: first to check everything, then to store it under the
// write lock (CARE-8).
func (in *Inbox) Import(ctx context.Context, source io.ReadSeeker) (done Imported, err error) {
	archive, err := in.archive()
	if err != nil {
		return done, err
	}
	if err := in.store.View(ctx, vacant); err != nil {
		return done, err
	}
	if err := in.read(ctx, source, ignored{}); err != nil {
		return done, err
	}
	err = archive.UpdateArchive(ctx, func(tx storage.ArchiveWriter) error {
		done = Imported{}
		if err := vacant(tx); err != nil {
			return err
		}
		p := &importing{in: in, tx: tx, done: &done, waiting: map[string][]inbox.Item{}}
		if err := in.read(ctx, source, p); err != nil {
			return err
		}
		if err := p.flush(); err != nil {
			return err
		}
		return in.holdAllLimits(tx)
	})
	if err != nil {
		return Imported{}, err
	}
	return done, nil
}

// vacant returns an error if the inbox is not empty.
func vacant(r storage.Reader) error {
	subs, err := r.Subscriptions()
	if err != nil {
		return err
	}
	queues, err := r.Queues()
	if err != nil {
		return err
	}
	waiting, err := r.ScheduledCounts()
	if err != nil || len(subs)+len(queues)+len(waiting) == 0 {
		return err
	}
	return &domain.Error{
		Code: domain.Invalid, Text: "the database already has items or subscriptions",
		Remedy: "import into a new database, or publish only the items with --items",
	}
}

// ignored is the sink for an export that is only checked.
type ignored struct{}

func (ignored) header(headerLine) error                                { return nil }
func (ignored) subscription(inbox.Subscription, []inbox.Binding) error { return nil }
func (ignored) limit(QueueLimit) error                                 { return nil }
func (ignored) item(context.Context, itemLine) error                   { return nil }
func (ignored) dedupe(inbox.Dedupe) error                              { return nil }
func (ignored) scheduled(inbox.Scheduled) error                        { return nil }

// importing stores the lines of an export unchanged. Items wait until there are many of a
// queue, because each call changes its counts, and a server keeps all old versions of them
// until the end.
type importing struct {
	in      *Inbox
	tx      storage.ArchiveWriter
	done    *Imported
	waiting map[string][]inbox.Item // by queue
	claims  []itemLine              // the lines of these items
	bytes   int
}

func (p *importing) header(h headerLine) error {
	return p.tx.AdvanceSequences(inbox.Last{Item: h.LastItem, Pull: h.LastPull, Scheduled: h.LastScheduled})
}

func (p *importing) subscription(sub inbox.Subscription, bindings []inbox.Binding) error {
	p.done.Subscriptions++
	if err := p.tx.PutSubscription(sub); err != nil {
		return err
	}
	for _, b := range bindings {
		p.done.Bindings++
		if err := p.tx.PutBinding(b); err != nil {
			return err
		}
	}
	return nil
}

func (p *importing) item(_ context.Context, line itemLine) error {
	p.done.count(line.ID)
	p.waiting[line.Queue] = append(p.waiting[line.Queue], line.item())
	p.claims = append(p.claims, line)
	if p.bytes += len(line.Payload); len(p.claims) < 10*importItems && p.bytes < importBytes/2 {
		return nil
	}
	return p.flush()
}

// flush stores the items that wait, and then what belongs to them.
func (p *importing) flush() error {
	for _, queue := range slices.Sorted(maps.Keys(p.waiting)) {
		if err := p.tx.InsertWithIDs(p.waiting[queue]); err != nil {
			return err
		}
	}
	for _, line := range p.claims {
		if err := p.attach(line); err != nil {
			return err
		}
	}
	clear(p.waiting)
	p.claims, p.bytes = p.claims[:0], 0
	return nil
}

func (p *importing) attach(line itemLine) error {
	for _, ack := range line.Acks {
		if err := p.tx.PutAck(ack); err != nil {
			return err
		}
	}
	for _, lease := range line.Leases {
		if err := p.tx.PutLease(lease); err != nil {
			return err
		}
	}
	for _, f := range line.Failures {
		if err := putFailure(p.tx, f); err != nil {
			return err
		}
	}
	for _, m := range line.Shown {
		if err := p.tx.MarkShown(m.Subscription, m.Subscriber, []int64{m.Item}); err != nil {
			return err
		}
	}
	return nil
}

func (p *importing) dedupe(d inbox.Dedupe) error {
	if err := p.flush(); err != nil {
		return err
	}
	return p.tx.PutDedupe(d)
}

func (p *importing) scheduled(s inbox.Scheduled) error {
	p.done.Scheduled++
	if err := p.flush(); err != nil {
		return err
	}
	return p.tx.Reschedule(s)
}

func (i *Imported) count(id int64) {
	if i.Items == 0 {
		i.First = id
	}
	i.Items, i.Last = i.Items+1, id
}

// Limits of one commit of ImportItems.
const (
	importItems = 500
	importBytes = MaxPayloadBytes
)

// ImportItems publishes the items of an export again, in their order and with new ids.
// It works in batches and applies retention, as a publish does. It leaves out
// subscriptions and acks. It also leaves out scheduled messages and expired items, and
// counts them. All lines are checked before the first item is published. After a later
// error, the result says what was stored (CARE-8).
func (in *Inbox) ImportItems(ctx context.Context, source io.ReadSeeker) (done Imported, err error) {
	if err := in.read(ctx, source, &publishing{in: in}); err != nil {
		return done, err
	}
	p := &publishing{in: in, store: true}
	if err = in.read(ctx, source, p); err == nil {
		err = p.flush(ctx)
	}
	return p.done, err
}

// publishing publishes items, or only checks them.
type publishing struct {
	ignored
	in      *Inbox
	store   bool
	done    Imported
	waiting []Draft // all of one queue
	bytes   int
}

func (p *publishing) item(ctx context.Context, item itemLine) error {
	message := Message{Queue: item.Queue, Key: item.Key, Payload: item.Payload}
	if item.ExpiresAt != 0 {
		message.Expires = inbox.When{At: item.ExpiresAt}
		now, err := p.in.Now(ctx)
		if err != nil {
			return err
		}
		if item.ExpiresAt <= now {
			p.done.Expired++
			return nil
		}
	}
	draft, err := p.in.Prepare(ctx, message)
	if err != nil || !p.store {
		return err
	}
	full := len(p.waiting) >= importItems || p.bytes+len(draft.payload) > importBytes
	if len(p.waiting) > 0 && (full || p.waiting[0].queue != draft.queue) {
		if err := p.flush(ctx); err != nil {
			return err
		}
	}
	p.waiting, p.bytes = append(p.waiting, draft), p.bytes+len(draft.payload)
	return nil
}

func (p *publishing) scheduled(inbox.Scheduled) error {
	p.done.Waiting++
	return nil
}

func (p *publishing) flush(ctx context.Context) error {
	if len(p.waiting) == 0 {
		return nil
	}
	done, err := p.in.PublishAll(ctx, p.waiting[0].queue, p.waiting)
	for _, item := range done {
		p.done.count(item.ID)
	}
	p.waiting, p.bytes = nil, 0
	return err
}
