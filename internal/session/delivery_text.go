package session

import (
	"slices"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/host"
)

// deliveryText makes the text of one delivery.
type deliveryText struct {
	session   *Record
	inherited int64 // the last message that was sent before the session began
	hasData   bool  // an item is no message, such as the answer to tundish ci
}

func (l *deliveryText) leadBytes() int {
	if l.session.HasOwnName() {
		return host.LeadBytes(l.session.Name) + host.InheritedBytes
	}
	return host.LeadBytes(l.session.Name)
}

// noteItem is app.Pull.Whole.
func (l *deliveryText) noteItem(item inbox.Item) {
	if !l.hasData {
		_, isMessage := inbox.ParseMessage(item.Queue, item.Payload)
		l.hasData = !isMessage
	}
	if l.session.Inherits(item) {
		l.inherited = max(l.inherited, item.ID)
	}
}

// render returns the output of a plan. Its first line says what the text is (HOOK-6).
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
		lead = host.Inherited(lead, l.inherited)
	}
	return lead + text
}
