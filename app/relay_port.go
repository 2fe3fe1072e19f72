package app

import (
	"context"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/private"
	"github.com/tundish-go/tundish/ports/storage"
)

// relayPort is what the package internal/relay needs beyond the public API. That package declares
// the same interface.
type relayPort = interface {
	Publish(ctx context.Context, receipt StateChange, messages []inbox.Scheduled) error
	JobOf(ctx context.Context, message inbox.Scheduled) (Job, error)
}

type relayOffer = private.Offer[relayPort]

// relayTarget implements relayPort.
type relayTarget struct{ in *Inbox }

// JobOf describes a message that has not reached the inbox yet.
func (t relayTarget) JobOf(ctx context.Context, message inbox.Scheduled) (Job, error) {
	return t.in.readJob(ctx, func(storage.Reader) (inbox.Item, error) { return message.Released(0), nil })
}

// Publish commits a state together with at least one message, as [Inbox.CommitState] does.
// But the messages may be for several queues, may be scheduled, and may have expired since their
// publisher committed them. The caller has validated them. An At of 0 means at once (LIB-8).
func (t relayTarget) Publish(ctx context.Context, receipt StateChange, messages []inbox.Scheduled) error {
	var parts []insertion
	drafts := map[string][]Draft{}
	for i, m := range messages {
		if drafts[m.Queue] == nil {
			parts = append(parts, insertion{queue: m.Queue, allowsSteps: true, put: func(tx storage.Writer, now int64) (int, error) {
				if i == 0 {
					if _, err := receipt.commit(tx, nil, withdrawal{}, now); err != nil {
						return 0, err
					}
				}
				return storeCalls(tx, []*publishCall{{drafts: drafts[m.Queue]}}, now)
			}})
		}
		drafts[m.Queue] = append(drafts[m.Queue], Draft{
			queue: m.Queue, key: m.Key, payload: m.Payload, dedupe: m.Dedupe, release: inbox.When{At: m.At}, expires: inbox.When{At: m.ExpiresAt},
		})
	}

	if err := t.in.insertAll(ctx, MaxPayloadBytes, parts...); err != nil {
		return err
	}
	for queue := range drafts {
		t.in.notifier.announce(queue)
	}
	return nil
}
