package service

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/domain/overdue"
	"github.com/tundish-go/tundish/internal/domain/tracking"
	"github.com/tundish-go/tundish/internal/private"
	"github.com/tundish-go/tundish/ports/storage"
)

// Prompt is a prompt of the outbox, with what has become of it (ASK-7).
type Prompt struct {
	Entry       outbox.Entry // a delivered one has StatusDelivered, and usually no text any more
	DeliveredAt time.Time    // zero unless it was delivered
	WorkerAt    time.Time    // the last heartbeat of a worker; zero if none has ever run
}

// FindPrompt returns the prompt with an id. ok is false if the outbox does not know it, or has forgotten it.
func FindPrompt(ctx context.Context, store storage.Outbox, id string) (p Prompt, ok bool, err error) {
	if domain.CheckLabel("id", id) != nil {
		return p, false, nil
	}
	err = store.ViewOutbox(ctx, func(r storage.OutboxReader) (err error) {
		prompts, isOurs := r.(private.PromptReader)
		if !isOurs {
			return &domain.Error{Code: domain.Unsupported, Text: "the store cannot find a prompt by its id"}
		}
		var record storage.DeliveredRecord
		if record, ok, err = prompts.Prompt(id); !ok || err != nil {
			return err
		}
		p = Prompt{Entry: record.Entry, DeliveredAt: record.At}
		if !record.At.IsZero() {
			p.Entry.Status = outbox.StatusDelivered
		}
		heartbeat, err := prompts.Figure(overdue.HeartbeatFigure)
		if heartbeat != 0 {
			p.WorkerAt = time.UnixMilli(heartbeat)
		}
		return err
	})
	return p, ok, err
}

// PromptMail is the message that the receiver mail: has made of a prompt, or a reply to it.
type PromptMail struct {
	ID     int64  `json:"id"`
	From   string `json:"from"`
	To     string `json:"to"`
	At     int64  `json:"at"`
	Text   string `json:"text"`
	Unread *bool  `json:"unread,omitempty"` // nil if no position or ack can tell
}

// maxPromptMail is how many of the newest messages of a conversation are searched for replies.
const maxPromptMail = 50

// MailOfPrompt returns the message that a prompt has become, followed by the replies to it. It returns
// nothing if the prompt went elsewhere, or its message has been removed.
func MailOfPrompt(ctx context.Context, in *app.Inbox, entry outbox.Entry) ([]PromptMail, error) {
	sent, err := mailWithKey(ctx, in, entry.SessionID, entry.ID, 0)
	if err != nil || len(sent) == 0 {
		return nil, err
	}
	message := sent[0]
	replies, err := mailWithKey(ctx, in, message.From, inbox.ConversationKey(inbox.Item{ID: message.ID}), message.ID)
	return append([]PromptMail{message}, replies...), err
}

// mailWithKey returns the messages to a name that have a key, and that answer the message re.
func mailWithKey(ctx context.Context, in *app.Inbox, to, key string, re int64) (found []PromptMail, _ error) {
	mailbox, noMailbox := inbox.Mailbox(to)
	if noMailbox != nil {
		return nil, nil
	}
	err := in.List(ctx, app.List{Queue: mailbox, Key: &key, Limit: maxPromptMail}, func(item app.ItemView) error {
		m, isMessage := inbox.ParseMessage(item.Queue, item.Payload)
		if !isMessage || m.Re != re {
			return nil
		}
		deliveries, err := Deliveries(ctx, in, item.Item)
		found = append(found, PromptMail{ID: item.ID, From: m.From, To: to, At: item.CreatedAt, Text: m.Text, Unread: unreadBy(to, mailbox, deliveries)})
		return err
	})
	return found, err
}

// unreadBy says whether a message still waits for its reader. It returns nil if that cannot be told, as after
// the reader has unsubscribed.
func unreadBy(reader, mailbox string, deliveries []tracking.Delivery) *bool {
	for _, d := range deliveries {
		waits := slices.Contains(d.WaitsFor, reader)
		isBehindReader := slices.Contains(d.PassedBy, reader) || d.State == tracking.Done && d.Owner == reader
		if d.Subscription == mailbox && (waits || isBehindReader) {
			return &waits
		}
	}
	return nil
}

// Explain says in sentences what has become of the prompt, or what it waits for. hasRoute says whether
// the configuration has a route for its workspace.
func (p Prompt) Explain(hasRoute bool, now time.Time) string {
	e := p.Entry
	switch {
	case e.Status == outbox.StatusDelivered:
		return "Its receiver has accepted it."
	case e.Status == outbox.StatusError:
		return "It is not sent again until you run outbox retry. outbox dismiss deletes it."
	case e.Status == outbox.StatusUnreadable:
		return "Its record is damaged. outbox dismiss deletes it."
	case e.Status == outbox.StatusParked, e.WorkspaceParked:
		return "Its workspace is parked, so it waits for outbox unpark."
	case e.Sending():
		return "A worker has begun to send it, and has stored no outcome yet."
	case e.BlockedBy != "":
		return "It waits for the prompt " + e.BlockedBy + "."
	case e.BlockedByInFlight:
		return "It waits until the session's running send has ended."
	}

	text := "It waits for a worker, which outbox run starts."
	switch {
	case e.Status == outbox.StatusVerifying:
		text = "A worker must find out whether its last send arrived."
	case e.NextAttemptAt.After(now):
		text = "It waits for its next attempt."
	case !overdue.IsLongAgo(p.WorkerAt, now):
		text = "A worker has run lately, and has not taken it."
	}
	if !hasRoute && e.AttemptNo == 0 {
		text += fmt.Sprintf(" The configuration has no route for the workspace %s, so only a worker with a matching --deliver sends it.", e.WorkspaceID)
	}
	return text
}
