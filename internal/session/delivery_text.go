package session

import (
	"context"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/host"
)

// deliveryText builds the text of one delivery.
type deliveryText struct {
	session   *Record
	inherited int64 // the id of the last message that was sent before the session began
	hasData   bool  // some item is not a message, such as the answer to tundish ci
}

// leadBytes returns the most bytes that render puts before the items.
func (l *deliveryText) leadBytes() int {
	if l.session.HasOwnName() {
		return host.LeadBytes(l.session.Name) + host.InheritedNoteBytes
	}
	return host.LeadBytes(l.session.Name)
}

// noteItem implements app.Pull.Whole. It must see each item before render is called.
func (l *deliveryText) noteItem(item inbox.Item) {
	if !l.hasData {
		_, isMessage := inbox.ParseMessage(item.Queue, item.Payload)
		l.hasData = !isMessage
	}
	if l.session.Inherits(item) {
		l.inherited = max(l.inherited, item.ID)
	}
}

// render returns the output for a plan, or "" if there is none. The first line tells the agent what
// kind of text follows (HOOK-6).
func (l *deliveryText) render(plan inbox.Plan) string {
	text := rules.HookOutput(plan)
	if text == "" {
		return ""
	}
	var queues []string
	for _, b := range plan.Batches {
		if queue := domain.Escape(b.Subscription.Rules.Queue); b.Printed && !slices.Contains(queues, queue) {
			queues = append(queues, queue)
		}
	}
	lead := host.MessageLead(l.session.Name)
	if l.hasData || slices.ContainsFunc(queues, func(queue string) bool { return inbox.MailboxOwner(queue) == "" }) {
		lead = host.Lead(l.session.Name, queues)
	}
	if l.inherited != 0 {
		lead = host.WithInheritedNote(lead, l.inherited)
	}
	return lead + text
}

// wakingHeadline returns the first line of the item that has caused a wake-up, or "" if there is no mail.
// Older items that wake nobody may have come with it (WAKE-3.3).
func wakingHeadline(ctx context.Context, in *app.Inbox, headlines []host.Headline) string {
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
