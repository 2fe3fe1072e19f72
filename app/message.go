package app

import (
	"context"
	"fmt"
	"slices"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// Send is the request for [Inbox.Send] and [Inbox.Ask]: a message from one agent to another.
type Send struct {
	From, To string
	Text     string
	// Wait is how many seconds the sender will wait for the answer with [Inbox.TakeAnswer], or 0 if
	// it will not wait.
	Wait int64
	// Dedupe is the sender's own id for the message, or empty. Sending the same id to the same
	// agent again stores nothing, and returns the item id of the first message (PUB-3).
	Dedupe string
}

// Reply is the request for [Inbox.Reply]: the answer to a message.
type Reply struct {
	Message int64  // the item id of the message to answer
	From    string // empty for the agent whose mailbox the message is in
	Text    string
	// Asks reports whether a command of the given agent may still be waiting for an answer. If none
	// is, the answer is delivered as ordinary mail at once. If Asks is nil, a command is assumed to
	// be waiting (MSG-5).
	Asks func(agent string) bool
	// Dedupe is as in [Send].
	Dedupe string
}

// Sent describes a message that was stored.
type Sent struct {
	ID       int64
	From, To string
	// Unknown is set if nobody has ever read mail as To (MSG-6).
	Unknown bool
	// Asked is set only for a reply that was written by somebody other than the recipient of the
	// original message. It names that recipient.
	Asked string
}

// Send stores a message in the mailbox of an agent. If the agent has no mailbox, Send
// creates it (MSG-1, MSG-2).
func (in *Inbox) Send(ctx context.Context, s Send) (Sent, error) {
	return in.storeMessage(ctx, s.To, Draft{dedupe: s.Dedupe}, inbox.Message{From: s.From, Text: s.Text}, func(_ storage.Writer, m *inbox.Message, now int64) error {
		m.Until = s.until(now)
		return nil
	})
}

// until returns the Unix second at which the sender stops waiting, or 0 if it does not wait.
func (s Send) until(now int64) int64 {
	if s.Wait <= 0 {
		return 0
	}
	return now + s.Wait + 1 // add a second, because now is rounded down
}

// SendAll sends one text to several agents in one transaction: all of them get the message, or none
// does (SES-14).
func (in *Inbox) SendAll(ctx context.Context, from string, to []string, text string) ([]Sent, error) {
	return in.storeMessages(ctx, to, Draft{}, inbox.Message{From: from, Text: text}, func(storage.Writer, *inbox.Message, int64) error { return nil })
}

// Reply stores the answer to a message in the mailbox of its sender. A reply to one's own
// message goes to the agent who got that message. If the item is not a message, the error
// has code domain.Invalid (MSG-4).
func (in *Inbox) Reply(ctx context.Context, r Reply) (Sent, error) {
	var asked inbox.Message
	var item inbox.Item
	err := in.store.View(ctx, func(tx storage.Reader) (err error) {
		if item, err = requireItem(tx, r.Message); err != nil {
			return err
		}
		var ok bool
		if asked, ok = inbox.ParseMessage(item.Queue, item.Payload); !ok {
			return &domain.Error{
				Code: domain.Invalid, Text: fmt.Sprintf("item %d in the queue %q is not a message", item.ID, domain.Shorten(item.Queue)),
				Remedy: "only messages between agents can be answered",
			}
		}
		return nil
	})
	if err != nil {
		return Sent{}, err
	}

	owner := inbox.MailboxOwner(item.Queue)
	answer := inbox.Message{From: r.From, Text: r.Text, Re: item.ID}
	if answer.From == "" {
		answer.From = owner
	}
	to, key := asked.From, inbox.ConversationKey(item)
	if to == answer.From { // a reply to one's own message goes to its recipient, who does not wait for it
		to, asked.Until = owner, 0
	}
	if asked.Until != 0 && r.Asks != nil && !r.Asks(to) {
		asked.Until = 0
	}

	sent, err := in.storeMessage(ctx, to, Draft{key: &key, dedupe: r.Dedupe}, answer, func(tx storage.Writer, m *inbox.Message, now int64) error {
		if answer.From == owner {
			if err := ackAnswered(tx, item, owner, now); err != nil {
				return err
			}
		}
		return withholdAnswer(tx, to, key, asked, m, now)
	})
	inOwnersPlace := answer.From != owner && to != owner
	if err == nil && inOwnersPlace {
		sent.Asked = owner
	}
	return sent, err
}

// messageFinisher completes a message under the write lock, just before it is stored.
type messageFinisher func(tx storage.Writer, m *inbox.Message, now int64) error

// storeMessage stores a message in the mailbox of an agent. envelope supplies only the item's key
// and dedupe id.
func (in *Inbox) storeMessage(ctx context.Context, to string, envelope Draft, m inbox.Message, complete messageFinisher) (Sent, error) {
	sent, err := in.storeMessages(ctx, []string{to}, envelope, m, complete)
	if err != nil {
		return Sent{}, err
	}
	return sent[0], nil
}

// storeMessages stores a message in the mailboxes of several agents, in one transaction.
func (in *Inbox) storeMessages(ctx context.Context, recipients []string, envelope Draft, m inbox.Message, complete messageFinisher) ([]Sent, error) {
	sent, parts := make([]Sent, len(recipients)), make([]insertion, len(recipients))
	for i, to := range recipients {
		box, err := inbox.Mailbox(to)
		if err != nil {
			return nil, err
		}
		sent[i] = Sent{From: m.From, To: to}
		parts[i] = insertion{queue: box, put: func(tx storage.Writer, now int64) (_ int, err error) {
			message, draft := m, envelope
			draft.queue = box
			if earlier, found, err := draft.findDuplicate(tx, now); err != nil || found {
				sent[i].ID = earlier.ID
				return 0, err
			}
			if sent[i].Unknown, err = isUnknownReader(tx, to); err != nil {
				return 0, err
			}
			if err := openMailbox(tx, to, inbox.StartNew); err != nil {
				return 0, err
			}
			if err := complete(tx, &message, now); err != nil {
				return 0, err
			}
			draft.payload = message.JSON()
			stored, err := draft.store(tx, now)
			sent[i].ID = stored.ID
			return 1, err
		}}
	}

	if err := m.Check(); err != nil {
		return nil, err
	}
	if err := inbox.CheckDedupe(envelope.dedupe); envelope.dedupe != "" && err != nil {
		return nil, err
	}
	if err := in.insertAll(ctx, MaxPayloadBytes, parts...); err != nil {
		return nil, err
	}
	return sent, nil
}

// OpenMailbox creates the mailbox of an agent if it does not exist. From then on, senders no longer
// see the agent as [Sent.Unknown] (MSG-1, MSG-6).
func (in *Inbox) OpenMailbox(ctx context.Context, name string) error {
	mailbox, err := inbox.Mailbox(name)
	if err != nil {
		return err
	}
	known := false
	err = in.store.View(ctx, func(r storage.Reader) error {
		b, bound, err := r.Bound(mailbox, name)
		known = bound && b.Subscription.Rules.Queue == mailbox && !b.ByMessage()
		return err
	})
	if err != nil || known {
		return err
	}
	return in.store.Update(ctx, func(tx storage.Writer) error { return openMailbox(tx, name, inbox.StartAll) })
}

// openMailbox subscribes an agent to its mailbox, unless it is already bound. A new binding always
// begins after the newest message, because older messages may have been read under a subscription
// that was since removed. So start does not affect the position. It is stored only to record how
// the mailbox was created: StartAll if it was opened explicitly, and StartNew if a message created
// it. See [inbox.BoundSubscription.ByMessage].
func openMailbox(tx storage.Writer, name string, start inbox.Start) error {
	box, err := inbox.Mailbox(name)
	if err != nil {
		return err
	}
	sub, exists, err := tx.Subscription(box)
	if err != nil {
		return err
	}
	if exists && sub.Rules.Queue != box {
		return &domain.Error{
			Code: domain.Invalid, Text: fmt.Sprintf("%s has no mailbox: the subscription %s reads the queue %q", name, box, domain.Shorten(sub.Rules.Queue)),
			Remedy: "remove that subscription with tundish delete " + box,
		}
	}

	if !exists {
		sub = inbox.Subscription{Name: box, Rules: inbox.DefaultRules(box)}
	}
	becomesKnown := start == inbox.StartAll && sub.Broken == "" && sub.Rules.Start != start
	if !exists || becomesKnown {
		sub.Rules.Start = start
		if err := tx.PutSubscription(sub); err != nil {
			return err
		}
	}

	if _, bound, err := tx.Bound(box, name); err != nil || bound {
		return err
	}
	newest, err := tx.Newest(box)
	if err != nil {
		return err
	}
	return tx.PutBinding(inbox.Binding{Subscription: box, Subscriber: name, Position: newest})
}

// isUnknownReader reports whether nobody has ever read mail under a name. Such a name has never
// received an item, and has no subscription except a mailbox that a message created (MSG-6).
func isUnknownReader(r storage.Reader, name string) (bool, error) {
	last, err := r.LastDelivery(name)
	if err != nil || last != 0 {
		return false, err
	}
	bound, err := r.BoundBy(name)
	return !slices.ContainsFunc(bound, func(b inbox.BoundSubscription) bool { return !b.ByMessage() }), err
}
