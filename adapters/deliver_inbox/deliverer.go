package deliverinbox

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/delivery"
)

// Kind is the name of this kind of deliverer.
const Kind = "inbox"

// Message is what the deliverer publishes for one entry.
type Message struct {
	Queue   string
	Key     string // the session
	Dedupe  string // the entry's id
	Payload []byte // the entry as JSON
}

// Deliverer publishes each entry to one queue. It is safe for concurrent use.
type Deliverer struct {
	queue   string
	publish *func(context.Context, Message) error // a pointer keeps the struct comparable
}

var _ delivery.Deliverer = (*Deliverer)(nil)

// New returns a deliverer for a queue. Errors have code Invalid.
//
// The publish function must store a message durably in the inbox. If the queue already has a message with the same
// Dedupe, the function must do nothing and return nil. Its errors must have codes from package domain, and it must be
// safe for concurrent use.
func New(queue string, publish func(context.Context, Message) error) (*Deliverer, error) {
	if err := domain.CheckLabel("queue", queue); err != nil {
		return nil, err
	}
	return &Deliverer{queue: queue, publish: &publish}, nil
}

// Kind returns "inbox".
func (*Deliverer) Kind() string { return Kind }

// PeerID returns "", because the inbox identifies a send by the entry's id.
func (*Deliverer) PeerID(outbox.Entry, time.Time) string { return "" }

// Deliver publishes one entry. A failure is never ambiguous, because publishing the same entry
// again stores nothing. The error is marked as pointless if the entry or the queue is invalid, and
// as transient if the database has failed.
func (d *Deliverer) Deliver(ctx context.Context, send delivery.Send) error {
	payload, err := json.Marshal(send.Entry)
	if err != nil {
		return outbox.Pointless(fmt.Errorf("entry %s cannot be written as JSON: %w", send.Entry.ID, err))
	}

	if err := send.Held(ctx); err != nil {
		return outbox.Transient(fmt.Errorf("nothing was published: %w", err))
	}
	err = (*d.publish)(ctx, Message{
		Queue: d.queue, Key: send.Entry.SessionID, Dedupe: send.Entry.ID, Payload: payload,
	})
	if err == nil {
		return nil
	}

	err = fmt.Errorf("queue %q did not take the entry: %w", d.queue, err)
	switch domain.CodeOf(err) {
	case domain.Invalid, domain.Payload, domain.Expression, domain.NotFound:
		return outbox.Pointless(err)
	}
	return outbox.Transient(err)
}
