package web

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain/inbox"
)

// field is a form with a text area. The browser saves its draft under Key (WEB-11).
type field struct {
	button
	Key, To string
	Re      int64 // the message that it answers, or 0

	About     string // the gist of that message, if it is not shown next to the field
	Blocks    bool   // the message of About keeps its sender waiting
	CanTurn   bool   // the field offers to write a new message instead
	IsClosed  bool   // the message was answered or marked as done
	IsRemoved bool   // the message was taken back or deleted
}

// draftKey names the target of a field.
type draftKey struct {
	agent   string
	message int64 // 0 for a new message
	at      int64 // the message's time, because a new database reuses ids; 0 if it is unknown
}

func (k draftKey) String() string {
	if k.message == 0 {
		return k.agent + " 0"
	}
	return fmt.Sprintf("%s %d %d", k.agent, k.message, k.at)
}

// parseDraftKey returns the zero key unless the text is that of an answer to an agent.
func parseDraftKey(text string) (k draftKey) {
	if _, err := fmt.Sscan(text, &k.agent, &k.message, &k.at); err != nil || inbox.CheckSubscriber(k.agent) != nil {
		return draftKey{}
	}
	return k
}

// readDraftsMessage returns the message that a key names, or the zero Letter if that is gone.
func (s *server) readDraftsMessage(ctx context.Context, key draftKey) (app.Letter, error) {
	l, err := s.readMessage(ctx, key.message)
	if isAnother := key.at != 0 && key.at != l.At; isAnother {
		return app.Letter{}, err
	}
	return l, err
}

// partnerOf returns who gets a person's answer to a message.
func partnerOf(l app.Letter, person string) string {
	if l.From == person {
		return l.To
	}
	return l.From
}

// canWriteTo reports whether a name is somebody else's, and fits a mailbox.
func (p page) canWriteTo(name string) bool {
	_, err := inbox.Mailbox(name)
	return err == nil && name != p.Person
}

// WriteTo returns the form for a new message to an agent.
func (p page) WriteTo(name string) *field {
	return &field{button: p.Button("send", "Write to "+name, "to", name), Key: draftKey{agent: name}.String(), To: name}
}

// newAnswer returns the form for replying to a message. If expectsOpen is set, the server asks before it sends an
// answer to a closed one.
func (p page) newAnswer(key draftKey, expectsOpen bool) field {
	open := ""
	if expectsOpen {
		open = "yes"
	}
	send := p.Button("reply", "Your answer to "+key.agent, "item", key.message, "to", key.agent, "open", open)
	return field{button: send, Key: key.String(), To: key.agent, Re: key.message}
}

// Answer returns the form for replying to a message that is shown next to it.
func (p page) Answer(l app.Letter) field {
	isOwn := l.From == p.Person
	answer := p.newAnswer(draftKey{partnerOf(l, p.Person), l.ID, l.At}, !isOwn && !isClosed(l))
	answer.IsClosed = !isOwn && isClosed(l)
	return answer
}

// AnswerWithGist returns the form below a conversation for replying to one of the agent's messages.
func (p page) AnswerWithGist(l app.Letter) field {
	answer := p.newAnswer(draftKey{l.From, l.ID, l.At}, true)
	answer.About, answer.Blocks = service.Gist(l.Text), l.Blocks
	answer.CanTurn, answer.IsClosed = true, isClosed(l)
	return answer
}

// answerToRemoved is AnswerWithGist for a message that no longer exists.
func (p page) answerToRemoved(key draftKey) field {
	answer := p.newAnswer(key, true)
	answer.CanTurn, answer.IsRemoved = true, true
	return answer
}

// addFields gives each agent one field for a new message, except the one whose conversation the page shows.
func addFields(groups []repository, p *page, except string) {
	for _, group := range groups {
		for i, agent := range group.Agents {
			if agent.Name != except && !agent.isRepeat && !p.ReadOnly && p.canWriteTo(agent.Name) {
				group.Agents[i].Answer = p.WriteTo(agent.Name)
			}
		}
	}
}

// leftDraft is an unsent answer to a message that is no longer open.
type leftDraft struct {
	Letter app.Letter // zero if it was removed
	Field  field
}

// readLeftDrafts returns a row for each of the request's drafts whose message is closed or gone. listed are the
// messages that already have a row (WEB-11.3).
func (s *server) readLeftDrafts(r *http.Request, p page, listed []app.Letter) (drafts []leftDraft, _ error) {
	var hasRow []int64
	for _, l := range listed {
		hasRow = append(hasRow, l.ID)
	}

	keys := r.URL.Query()["draft"]
	for _, text := range keys[:min(len(keys), maxRows)] {
		key := parseDraftKey(text)
		if p.ReadOnly || key.message == 0 || slices.Contains(hasRow, key.message) {
			continue
		}
		l, err := s.readDraftsMessage(r.Context(), key)
		if err != nil {
			return nil, err
		}

		answer := p.newAnswer(key, true)
		answer.IsRemoved, answer.IsClosed = l.ID == 0, l.To == p.Person && isClosed(l)
		if answer.IsRemoved || answer.IsClosed {
			drafts, hasRow = append(drafts, leftDraft{l, answer}), append(hasRow, key.message)
		}
	}
	return drafts, nil
}
