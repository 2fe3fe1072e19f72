package web

import (
	"context"
	"html/template"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/web/markdown"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// The limits of messages in lists.
const (
	pageMessages = 20
	foldLines    = 12       // a longer message is folded
	lineBytes    = 90       // about where a line wraps
	listBytes    = 16 << 10 // longer messages are cut; the item's page has the rest
)

// body is the rendered text of a message in a list.
type body struct {
	ID        int64
	HTML      template.HTML
	Long, Cut bool          // Long: it is shown folded. Cut: it was truncated at listBytes.
	Question  template.HTML // a long message's closing question, which stays visible while the message is folded
}

func bodyOf(l app.Letter) body {
	text := domain.Truncate(l.Text, listBytes)
	b := body{ID: l.ID, Cut: len(text) < len(l.Text)}
	if l.From == "" { // without a sender it is a payload or a log, so show it as a code block
		text = "    " + strings.ReplaceAll(text, "\n", "\n    ")
	}

	b.HTML, b.Long = markdown.Render(text), isLong(l.Text)

	if b.Long && service.ClosingQuestion(l.Text) != "" {
		// Take the question from the original text. ClosingQuestion drops hidden characters, which
		// must stay visible in code.
		written := strings.TrimSpace(l.Text)
		b.Question = markdown.Render(written[strings.LastIndexByte(written, '\n')+1:])
	}
	return b
}

// isLong reports whether a list shows a text folded.
func isLong(text string) bool {
	lines := 0
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" {
			lines += 1 + len(line)/lineBytes
		}
	}
	return lines > foldLines
}

// isClosed reports whether a message was answered or marked as done, and its sender does not wait (WEB-3.7).
func isClosed(l app.Letter) bool { return l.Done && !l.Blocks }

// Done returns the button that closes a message to the person. If its sender waits, that declines it (WEB-3.7).
func (p page) Done(l app.Letter) button {
	label := "Done"
	if l.Blocks {
		label = "Decline…"
	}
	return p.markDone(label, l).dismissing()
}

// markDone returns a button that marks messages to the person as done.
func (p page) markDone(label string, letters ...app.Letter) button {
	b := p.Button("ack", label, "as", p.Person, "subscription", "mail:"+p.Person)
	for _, l := range letters {
		b = b.With("item", toString(l.ID))
	}
	return b
}

// readMessage returns a message with its fields Done and Blocks, or the zero Letter if the item is gone or is not
// a message.
func (s *server) readMessage(ctx context.Context, id int64) (app.Letter, error) {
	item, err := s.Inbox.Item(ctx, id)
	if domain.CodeOf(err) == domain.NotFound {
		return app.Letter{}, nil
	}
	if err != nil {
		return app.Letter{}, err
	}
	blocking, err := s.BlockingQuestions(ctx)
	if err != nil {
		return app.Letter{}, err
	}

	l := messageOf(item.Item)
	l.Done = slices.ContainsFunc(item.Acks, func(ack inbox.Ack) bool { return ack.Owner == l.To })
	l.Blocks = slices.ContainsFunc(blocking, func(q app.Letter) bool { return q.ID == l.ID })
	return l, nil
}

// messageOf parses an item as a message. It returns the zero Letter if the item is not one.
func messageOf(item inbox.Item) (l app.Letter) {
	if m, ok := inbox.ParseMessage(item.Queue, item.Payload); ok {
		l = app.Letter{Message: m, ID: item.ID, To: inbox.MailboxOwner(item.Queue), At: item.CreatedAt}
	}
	return l
}
