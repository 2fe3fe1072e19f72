package app

import (
	"cmp"
	"context"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

const (
	quoteAfter = 600 // seconds after which a reader may not know its own message any more
	quoteBytes = 120 // from each end of it
)

// reviseMatch changes the result for an item that has matched by what other items say.
func (e *evaluator) reviseMatch(ctx context.Context, r storage.Reader, item inbox.Item) error {
	return cmp.Or(e.skipOvertaken(ctx, r, item), e.quoteQuestion(r, item))
}

// quoteQuestion adds to the text of a late answer what it answers. Its reader may have asked other
// things since, or be the next session of that name (MSG-4.7).
func (e *evaluator) quoteQuestion(r storage.Reader, item inbox.Item) error {
	outcome := e.evaluations[item.ID]
	if outcome.result != inbox.Matched || e.template != nil || e.render != nil {
		return nil
	}
	answer, ok := inbox.ParseMessage(item.Queue, item.Payload)
	if !ok || answer.Re == 0 {
		return nil
	}
	asked, _, err := r.Item(answer.Re)
	question, ok := inbox.ParseMessage(asked.Queue, asked.Payload)
	if ok && question.From == inbox.MailboxOwner(item.Queue) && (question.Until != 0 || e.now-asked.CreatedAt > quoteAfter) {
		head, text, _ := strings.Cut(outcome.text, "\n")
		outcome.text = head + "\n> " + question.From + " wrote: " + abbreviate(question.Text) + "\n" + text
		e.evaluations[item.ID] = outcome
	}
	return err
}

// abbreviate returns a text as one short line. A question often ends a long message.
func abbreviate(text string) string {
	text = strings.Join(strings.Fields(inbox.Strip(text)), " ")
	if len(text) <= 2*quoteBytes {
		return text
	}
	return domain.Truncate(text, quoteBytes) + " … " + strings.ToValidUTF8(text[len(text)-quoteBytes:], "")
}
