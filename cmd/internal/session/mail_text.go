package session

import (
	"context"
	"slices"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/domain/sessionjobs"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// mailText says how mail is worded for a session. Its methods only format.
type mailText struct {
	session *Record
	program string           // how the command for an ack begins; if it is empty, nothing says how to ack
	isBrief bool             // the advice on jobs has its short form
	begun   []sessionjobs.ID // the jobs that had a lease before the pull
}

// leadBytes returns the room that is kept for the first line.
func (t mailText) leadBytes() int {
	if t.session.HasOwnName() {
		return host.LeadBytes(t.session.Name) + host.InheritedNoteBytes
	}
	return host.LeadBytes(t.session.Name)
}

// excess returns by how many bytes the text of an offer exceeds maxBytes, or 0.
func (t mailText) excess(offer app.Offer, maxBytes int) int {
	longestLead := host.LeadBytes(t.session.Name) + host.InheritedNoteBytes
	if longestLead+len(t.body(offer.Plan)) <= maxBytes {
		return 0 // this saves parsing the messages for the exact first line
	}
	return max(0, len(t.render(offer))-maxBytes)
}

// renderWithin is render for a text that may have maxBytes. If even the smallest offer leaves no room to say how to
// ack, it shortens those lines, or else omits them (HOOK-8.2).
func (t mailText) renderWithin(offer app.Offer, maxBytes int) string {
	text := t.render(offer)
	if len(text) > maxBytes {
		t.isBrief = true
		text = t.render(offer)
	}
	if len(text) > maxBytes {
		t.program = ""
		text = t.render(offer)
	}
	return text
}

// render returns the text of an offer, or "" if there is none.
func (t mailText) render(offer app.Offer) string {
	body := t.body(offer.Plan)
	if body == "" {
		return ""
	}
	return host.WithInheritedNote(t.lead(offer), t.inherited(offer.Items)) + body
}

func (t mailText) body(plan inbox.Plan) string {
	return rules.HookOutput(plan, t.program, t.isBrief, t.begun)
}

// lead returns the first line, which tells the agent what kind of text follows (HOOK-6).
func (t mailText) lead(offer app.Offer) string {
	var queues []string
	for _, b := range offer.Plan.Batches {
		if queue := domain.Escape(b.Subscription.Rules.Queue); b.Printed && !slices.Contains(queues, queue) {
			queues = append(queues, queue)
		}
	}

	isOtherQueue := func(queue string) bool { return inbox.MailboxOwner(queue) == "" }
	switch name := t.session.Name; {
	case t.program != "" && slices.ContainsFunc(offer.Plan.Batches, hasJobs):
		return host.JobLead(name, queues)
	case slices.ContainsFunc(queues, isOtherQueue), slices.ContainsFunc(offer.Items, isData), slices.ContainsFunc(offer.Postponed, isData):
		return host.Lead(name, queues)
	default:
		return host.MessageLead(name)
	}
}

// isData reports whether an item is not a message. Even a mailbox can have such items, as the answers to tundish ci.
func isData(item inbox.Item) bool {
	_, isMessage := inbox.ParseMessage(item.Queue, item.Payload)
	return !isMessage
}

// inherited returns the messages among some items that were sent before the session began. It names each only once,
// even if several subscriptions deliver it.
func (t mailText) inherited(items []inbox.Item) (messages []host.Inherited) {
	for _, item := range items {
		message := host.Inherited{ID: item.ID, IsOutOfOrder: item.CreatedAt >= t.session.Began}
		if t.session.Inherits(item) && !slices.Contains(messages, message) {
			messages = append(messages, message)
		}
	}
	return messages
}

// wakingHeadline returns the first line of the item that has caused a wake-up, or "" if there is no mail.
// Older items that wake nobody may have come with it (WAKE-3.3).
func wakingHeadline(ctx context.Context, in *app.Internal, headlines []host.Headline) string {
	for i, headline := range headlines {
		if i == len(headlines)-1 {
			return headline.Text
		}
		if item, err := in.Item(ctx, headline.Item); err == nil && item.Wakes() {
			return headline.Text
		}
	}
	return ""
}
