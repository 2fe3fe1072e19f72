package app

import (
	"context"
	"io"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Limits of one commit of ImportItems.
const (
	importItems = 500
	importBytes = MaxPayloadBytes
)

// ImportItems republishes the items in an export, in order and with new ids. It works in batches and applies retention,
// as a publish does. It ignores subscriptions and acks, and it skips scheduled messages and expired items but counts
// them in the result. All lines are checked before the first item is published. If an error occurs after that, the
// result reports what was stored (CARE-8).
func (in *Inbox) ImportItems(ctx context.Context, source io.ReadSeeker) (done Imported, err error) {
	if err := in.readExport(ctx, source, &republisher{in: in}); err != nil {
		return done, err
	}
	p := &republisher{in: in, store: true}
	if err = in.readExport(ctx, source, p); err == nil {
		err = p.flush(ctx)
	}
	return p.result, err
}

// republisher is the sink of ImportItems, which publishes the items of an export with new ids.
type republisher struct {
	discardSink
	in           *Inbox
	store        bool // if false, the items are only validated
	result       Imported
	pending      []Draft // all of one queue
	pendingBytes int
}

func (p *republisher) item(ctx context.Context, item itemLine) error {
	message := Message{Queue: item.Queue, Key: item.Key, Payload: item.Payload}
	if item.ExpiresAt != 0 {
		message.Expires = inbox.When{At: item.ExpiresAt}
		now, err := p.in.learnNow(ctx)
		if err != nil {
			return err
		}
		if item.ExpiresAt <= now {
			p.result.Expired++
			return nil
		}
	}
	draft, err := p.in.Prepare(ctx, message)
	if err != nil || !p.store {
		return err
	}

	full := len(p.pending) >= importItems || p.pendingBytes+len(draft.payload) > importBytes
	if len(p.pending) > 0 && (full || p.pending[0].queue != draft.queue) {
		if err := p.flush(ctx); err != nil {
			return err
		}
	}
	p.pending = append(p.pending, draft)
	p.pendingBytes += len(draft.payload)
	return nil
}

func (p *republisher) scheduled(inbox.Scheduled) error {
	p.result.Waiting++
	return nil
}

func (p *republisher) flush(ctx context.Context) error {
	if len(p.pending) == 0 {
		return nil
	}
	done, err := p.in.PublishAll(ctx, p.pending[0].queue, p.pending)
	if err != nil {
		return err
	}

	for _, item := range done {
		p.result.addItem(item.ID)
	}
	p.pending, p.pendingBytes = nil, 0
	return nil
}
