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

// Message is the message for an entry.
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

// New returns a deliverer for a queue. The error has code Invalid.
//
// Publish stores a message durably in the inbox. If the queue already has one with the same
// Dedupe, it does nothing and returns nil. Its errors have the codes of package domain.
// Several goroutines call it.
func New(queue string, publish func(context.Context, Message) error) (*Deliverer, error) {
	if err := domain.CheckLabel("queue", queue); err != nil {
		return nil, err
	}
	return &Deliverer{queue: queue, publish: &publish}, nil
}

// Kind is "inbox".
func (*Deliverer) Kind() string { return Kind }

// PeerID is empty, because the inbox knows a send by the entry's id.
func (*Deliverer) PeerID(outbox.Entry, time.Time) string { return "" }

// Deliver publishes one entry. A failure is never ambiguous, because a second publish
// of the same entry stores nothing. If the entry or the queue is wrong, the error is
// pointless. If the database is, it is transient.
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
