package receivers

import (
	"context"
	"fmt"
	"time"

	"github.com/tundish-go/tundish/adapters/config/routes"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/delivery"
)

// mailDeliverer sends each prompt as a message to the agent whose name is the prompt's session (OUT-21).
type mailDeliverer struct{ routes.Local }

// Kind implements [delivery.Deliverer].
func (mailDeliverer) Kind() string { return routes.FormMail }

// PeerID is empty, because the mailbox knows a prompt by the entry's id.
func (mailDeliverer) PeerID(outbox.Entry, time.Time) string { return "" }

// Deliver stores the message. A failure is never ambiguous, because sending the same entry again
// stores nothing. An unknown name is an ordinary failure, since its agent may be about to start.
func (d mailDeliverer) Deliver(ctx context.Context, send delivery.Send) error {
	if err := send.Held(ctx); err != nil {
		return outbox.Transient(fmt.Errorf("nothing was sent: %w", err))
	}
	err := d.store(ctx, send.Entry)
	switch domain.CodeOf(err) {
	case domain.NotFound:
		return err
	case domain.Invalid, domain.Payload:
		return outbox.Pointless(err)
	}
	return outbox.Transient(err) // nil stays nil
}

// store puts a prompt into its mailbox. The inbox does not know of a session that was named with
// TUNDISH_AS and has had no mail, so store opens the mailbox of such a session (OUT-21.3).
func (d mailDeliverer) store(ctx context.Context, entry outbox.Entry) error {
	name, message := entry.SessionID, inbox.Message{From: d.Sender, Text: entry.Text}
	err := app.InternalOf(d.Inbox).SendPrompt(ctx, entry.ID, name, message)
	if domain.CodeOf(err) != domain.NotFound || d.HasSession == nil || !d.HasSession(name) {
		return err
	}
	if err := d.Inbox.OpenMailbox(ctx, name); err != nil {
		return err
	}
	return app.InternalOf(d.Inbox).SendPrompt(ctx, entry.ID, name, message)
}

// checkSender returns an error if messages cannot be sent under a name.
func checkSender(name string) error {
	if name == "" { // as in a container whose user has no passwd entry
		return &domain.Error{Code: domain.Invalid, Text: "the receiver mail: has no sender, because this user has no login name", Remedy: "set TUNDISH_AS"}
	}
	if _, err := inbox.Mailbox(name); err != nil {
		return &domain.Error{Code: domain.Invalid, Text: "the receiver mail: has no valid sender, which is TUNDISH_AS or the login name", Err: err}
	}
	return nil
}
