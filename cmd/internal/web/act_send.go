package web

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// destination is where the text of a form goes.
type destination struct {
	agent       string
	re          int64      // the message that the text answers; 0 for a new message
	message     app.Letter // that message; zero if there is none, or no longer
	expectsOpen bool       // the user has taken that message for an open one
}

func (d destination) isRemoved() bool { return d.re != 0 && d.message.ID == 0 }

// sendText sends the text of a field, as a new message or as an answer.
func (s *server) sendText(ctx context.Context, f form) (notice, error) {
	text := strings.ReplaceAll(f.Get("text"), "\r\n", "\n") // browsers send each line break as CRLF
	if strings.TrimSpace(text) == "" {
		return notice{}, &domain.Error{Code: domain.Invalid, Text: "the message is empty", Remedy: "write more than spaces and line breaks"}
	}
	to, err := s.readDestination(ctx, f)
	if err != nil {
		return notice{}, err
	}

	rest, err := s.unsentPart(ctx, f, to.agent, text)
	if err != nil {
		return notice{}, err
	}
	if rest.text == "" {
		return notice{Text: "Your message was sent to " + to.agent + ".", IsRepeat: true}, nil
	}
	to.expectsOpen = to.expectsOpen && !rest.isExtension // its beginning has closed the message
	n, err := s.sendTo(ctx, f, to, rest)
	if err != nil {
		return notice{}, err
	}

	if rest.isExtension {
		n = n.with("its beginning had already arrived, so only the rest was sent")
	}
	return n, nil
}

// draftPart is the part of a draft that one message carries.
type draftPart struct {
	text        string
	dedupe      string
	isExtension bool // an earlier message has carried the beginning of the draft
}

// unsentPart returns what has yet to be sent of a draft. A browser that never learned of a send keeps its draft, and the
// user may add to that. The messages of a draft have numbered dedupe ids, so the database knows what has arrived, even
// after a restart of the server (WEB-3.2).
func (s *server) unsentPart(ctx context.Context, f form, to, text string) (draftPart, error) {
	recipients, err := s.Recipients(app.Send{From: s.Person, To: to})
	if err != nil {
		return draftPart{}, err
	}

	draft := digest(strings.Join([]string{f.Get("once"), f.Get("to"), f.Get("item")}, "\n"))
	part := draftPart{text: text}
	for number := 1; ; number++ {
		part.dedupe = fmt.Sprintf("draft:%s:%d", draft, number)
		sent, isUsed, err := s.Inbox.SentWithDedupe(ctx, recipients[0], part.dedupe) // all of them get a message, or none
		if err != nil || !isUsed {
			return part, err
		}
		if rest, found := cutSentText(part.text, sent); found {
			part.text, part.isExtension = rest, true
		}
	}
}

// cutSentText returns what follows sent in a text. It returns the whole text unless that begins with the words of sent.
func cutSentText(text, sent string) (rest string, found bool) {
	sent = strings.TrimRightFunc(sent, unicode.IsSpace)
	after, hasPrefix := strings.CutPrefix(text, sent)
	after = strings.TrimLeft(after, ",.;:!") // these only end the words that were sent
	rest = strings.TrimLeftFunc(after, unicode.IsSpace)
	splitsWord := after != "" && rest == after
	if sent == "" || !hasPrefix || splitsWord {
		return text, false
	}
	return rest, true
}

// sendTo sends a part of a draft, unless the user must confirm its destination first.
func (s *server) sendTo(ctx context.Context, f form, to destination, part draftPart) (notice, error) {
	if err := s.confirmDestination(ctx, f, to, part.text); err != nil {
		return notice{}, err
	}

	if err := s.Inbox.OpenMailbox(ctx, s.Person); err != nil { // otherwise agents are told that nobody reads the person's mail
		return notice{}, err
	}
	s.MarkAsUsers(part.text) // SEE-8.1

	if to.message.ID == 0 {
		sent, err := s.Send(ctx, app.Send{From: s.Person, To: to.agent, Text: part.text, Dedupe: part.dedupe})
		if err != nil {
			return notice{}, err
		}
		return sentNotice("Your message", sent...), nil
	}
	sent, err := s.Reply(ctx, app.Reply{Message: to.re, From: s.Person, Text: part.text, Dedupe: part.dedupe})
	if err != nil {
		return notice{}, err
	}
	return sentNotice(fmt.Sprintf("Your answer to #%d", to.re), sent), nil
}

// readDestination returns the destination that a form names. Its field "instead" has the waiting question that the
// user has chosen when confirmDestination asked.
func (s *server) readDestination(ctx context.Context, f form) (to destination, err error) {
	to = destination{agent: f.Get("to"), re: f.item, expectsOpen: f.Get("open") != ""}
	if f.Has("instead") {
		to.re, to.expectsOpen = parseIDs(f.Values["instead"])[0], true
	}
	if to.re != 0 {
		if to.message, err = s.readMessage(ctx, to.re); err != nil {
			return destination{}, err
		}
	}

	if to.message.ID != 0 {
		to.agent = partnerOf(to.message, s.Person)
	} else if !f.Has("to") {
		return destination{}, &domain.Error{Code: domain.NotFound, Text: "the form names neither a recipient nor an existing message"}
	}
	return to, nil
}

// confirmDestination returns a question if the text would answer a message that is no longer open (WEB-11.3), or would
// leave its recipient waiting for an answer from the person (WEB-9.7).
func (s *server) confirmDestination(ctx context.Context, f form, to destination, text string) error {
	blocking, err := s.BlockingQuestions(ctx)
	if err != nil {
		return err
	}
	waiting := questionsBetween(blocking, to.agent, s.Person)
	if slices.ContainsFunc(waiting, func(l app.Letter) bool { return l.ID == to.re }) {
		return nil
	}

	q := question{Quote: text, Yes: fmt.Sprintf("Answer #%d anyway", to.re)}
	switch {
	case to.isRemoved():
		q.Text = fmt.Sprintf("Nothing was sent, because #%d was taken back or deleted.", to.re)
	case to.expectsOpen && isClosed(to.message):
		q.Text = fmt.Sprintf("Nothing was sent, because #%d from %s has been closed meanwhile.", to.re, to.message.From)
		if q.Warnings, err = s.describeAnswers(ctx, to.re); err != nil {
			return err
		}
	case len(waiting) > 0:
		q.Text = fmt.Sprintf("Nothing was sent, because %s would go on waiting.", to.agent)
	default:
		return nil
	}

	if to.message.ID == 0 {
		q.Yes = "Send it as a new message"
	} else { // or the user could take a waiting question for the one that the button answers
		q.Warnings = slices.Insert(q.Warnings, 0, fmt.Sprintf("You wrote this as an answer to #%d: “%s”", to.re, service.Gist(to.message.Text)))
	}
	for _, l := range waiting {
		q.Warnings = append(q.Warnings, describeWait(l))
		if to.re == 0 { // an answer to one message is never offered as the answer to another
			q.Waiting = append(q.Waiting, l.ID)
		}
	}
	return f.require(q)
}

// questionsBetween returns those of the questions that an agent has put to a person.
func questionsBetween(questions []app.Letter, agent, person string) []app.Letter {
	return slices.DeleteFunc(slices.Clone(questions), func(l app.Letter) bool { return l.From != agent || l.To != person })
}

// describeWait returns a sentence about a question that blocks its sender.
func describeWait(l app.Letter) string {
	return fmt.Sprintf("%s waits for your answer to #%d: “%s”", l.From, l.ID, service.Gist(l.Text))
}

// describeAnswers returns a sentence for each answer to a message.
func (s *server) describeAnswers(ctx context.Context, id int64) (sentences []string, _ error) {
	answers, err := service.Answers(ctx, s.Inbox, id)
	if err != nil {
		return nil, err
	}
	for _, item := range answers {
		answer := messageOf(item)
		sentences = append(sentences, fmt.Sprintf("It has an answer from %s: “%s”", answer.From, humanize.OneLine(answer.Text, service.MaxSummary)))
	}
	return sentences, nil
}

func sentNotice(subject string, sent ...service.Sent) (n notice) {
	var recipients []string
	for _, one := range sent {
		recipients = append(recipients, one.To)
		if one.Duplicate { // the command's note would speak of its flag
			n.IsRepeat = true
		} else {
			n = n.with(one.Notes...)
		}
	}
	n.Text = subject + " was sent to " + strings.Join(recipients, ", ") + "."
	return n
}
