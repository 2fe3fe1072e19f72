package web

import (
	"fmt"
	"html/template"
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

	lines := 0
	for line := range strings.Lines(l.Text) {
		if line = strings.TrimSpace(line); line != "" {
			lines += 1 + len(line)/lineBytes
		}
	}
	b.HTML, b.Long = markdown.Render(text), lines > foldLines

	if b.Long && service.ClosingQuestion(l.Text) != "" {
		// Take the question from the original text. ClosingQuestion drops hidden characters, which
		// must stay visible in code.
		written := strings.TrimSpace(l.Text)
		b.Question = markdown.Render(written[strings.LastIndexByte(written, '\n')+1:])
	}
	return b
}

// field is a form with a text area. The browser saves its draft under Key (WEB-11).
type field struct {
	button
	Key, To string
	Re      int64
	About   string // the gist of the message that it answers, if that is not shown next to it
}

// Answer returns the form for replying to a message. The browser saves an unsent reply under a key
// that includes the message's time, because a new database reuses ids.
func (p page) Answer(l app.Letter) field {
	to := l.From
	if to == p.Person {
		to = l.To
	}
	return field{button: p.Button("reply", "Your answer to "+to, "item", l.ID), Key: fmt.Sprintf("%s %d %d", to, l.ID, l.At), To: to, Re: l.ID}
}

// writeTo returns the form for a new message to an agent.
func (p page) writeTo(name string) *field {
	return &field{button: p.Button("send", "Write to "+name, "to", name), Key: name + " 0", To: name}
}

// Done returns the button that marks messages to the person as done.
func (p page) Done(label string, letters ...app.Letter) button {
	b := p.Button("ack", label, "as", p.Person, "subscription", "mail:"+p.Person)
	for _, l := range letters {
		b.Fields = append(b.Fields, "item", toString(l.ID))
	}
	return b
}

// messageOf parses an item as a message. It returns the zero Letter if the item is not one.
func messageOf(item inbox.Item) (l app.Letter) {
	if m, ok := inbox.ParseMessage(item.Queue, item.Payload); ok {
		l = app.Letter{Message: m, ID: item.ID, To: inbox.MailboxOwner(item.Queue), At: item.CreatedAt}
	}
	return l
}
