package app

import (
	"context"
	"sync"
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/trouble"
)

// The answer to an optimistic turn has room for only a few payloads. The others are read after its commit, while
// their jobs already count as running. So their leases are renewed however long that takes, and a job that cannot
// begin uses up no attempt (PG-6.15).

// payloadReader is the state that a consumer's reads of payloads share.
type payloadReader struct {
	slot  sync.Mutex // held for each read, so that a slow link carries one at a time
	reads sync.WaitGroup
}

// pendingItem is a leased item whose key and payload may have yet to be read.
type pendingItem struct {
	inbox.Item
	settled chan struct{} // closed when Item is complete, or never will be; nil if it was from the start
}

// await reports whether the item is complete before ctx ends.
func (p *pendingItem) await(ctx context.Context) bool {
	if p.settled == nil {
		return true
	}
	select {
	case <-p.settled:
		return p.Payload != nil && ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}

// completeItems begins to read what the items lack, and goes on until ctx ends.
func (c *consumerRun) completeItems(ctx context.Context, items []inbox.Item) []pendingItem {
	all := make([]pendingItem, len(items))
	var incomplete []*pendingItem
	for i, item := range items {
		if all[i].Item = item; item.Payload == nil {
			all[i].settled, incomplete = make(chan struct{}), append(incomplete, &all[i])
		}
	}
	if len(incomplete) > 0 {
		c.payloads.reads.Go(func() { c.readPayloads(ctx, incomplete) })
	}
	return all
}

// readPayloads settles each of the items. It tries again after temporary errors of the store.
func (c *consumerRun) readPayloads(ctx context.Context, items []*pendingItem) {
	var pause time.Duration
	for len(items) > 0 && ctx.Err() == nil {
		ids := make([]int64, len(items))
		for i, item := range items {
			ids[i] = item.ID
		}

		c.payloads.slot.Lock()
		found, err := c.in.store.ReadContents(ctx, ids)
		c.payloads.slot.Unlock()
		if err != nil {
			if pause == 0 && ctx.Err() == nil {
				c.Log.WarnContext(ctx, "the payloads of leased items cannot be read", "items", len(items), "error", err)
			}
			if !trouble.Temporary(err) {
				break
			}
			pause = min(max(2*pause, minStorePause), maxStorePause)
			sleep(ctx, pause)
			continue
		}

		for i, content := range found {
			items[i].Key, items[i].Payload = content.Key, content.Payload
			close(items[i].settled)
		}
		items = items[len(found):]
	}

	for _, item := range items {
		close(item.settled)
	}
}
