package web

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// maxQuotedBytes is how much of a message or a job a notice quotes.
const maxQuotedBytes = 60

func (s *server) sendTo(ctx context.Context, f form) (notice, error) {
	text, err := s.prepareMessage(ctx, f)
	if err != nil {
		return notice{}, err
	}
	sent, err := s.Send(ctx, app.Send{From: s.Person, To: f.Get("to"), Text: text, Dedupe: f.id})
	if err != nil {
		return notice{}, err
	}
	return sentNotice("Your message", sent...), nil
}

func (s *server) reply(ctx context.Context, f form) (notice, error) {
	if f.Get("open") != "" {
		if err := s.askIfClosed(ctx, f); err != nil {
			return notice{}, err
		}
	}

	text, err := s.prepareMessage(ctx, f)
	if err != nil {
		return notice{}, err
	}
	sent, err := s.Reply(ctx, app.Reply{Message: f.item, From: s.Person, Text: text, Dedupe: f.id})
	if err != nil {
		return notice{}, err
	}
	return sentNotice(fmt.Sprintf("Your answer to #%d", f.item), sent), nil
}

// askIfClosed returns a question if the message that a form answers is no longer open (WEB-11.3).
func (s *server) askIfClosed(ctx context.Context, f form) error {
	l, err := s.readMessage(ctx, f.item)
	if err != nil || !isClosed(l) {
		return err
	}
	answers, err := service.Answers(ctx, s.Inbox, l.ID)
	if err != nil {
		return err
	}

	q := question{Text: fmt.Sprintf("Nothing was sent, because #%d from %s has been closed meanwhile.", l.ID, l.From), Yes: "Send it anyway"}
	for _, item := range answers {
		answer := messageOf(item)
		q.Warnings = append(q.Warnings, fmt.Sprintf("It has an answer from %s: “%s”", answer.From, humanize.OneLine(answer.Text, service.MaxSummary)))
	}
	return f.require(q)
}

// prepareMessage returns the text of a form, after marking it as the user's own (SEE-8.1).
func (s *server) prepareMessage(ctx context.Context, f form) (string, error) {
	text := strings.ReplaceAll(f.Get("text"), "\r\n", "\n") // browsers send each line break as CRLF
	if strings.TrimSpace(text) == "" {
		return "", &domain.Error{Code: domain.Invalid, Text: "the message is empty", Remedy: "write more than spaces and line breaks"}
	}
	if err := s.Inbox.OpenMailbox(ctx, s.Person); err != nil { // otherwise agents are told that nobody reads the person's mail
		return "", err
	}
	s.MarkAsUsers(text)
	return text, nil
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

// declinedAnswer is sent to an agent that is waiting for an answer, if the user marks its question
// as done without answering.
const declinedAnswer = "[No answer: your question was closed on the web page. This is not an approval.]"

// ack marks the person's own messages as done, or else acks a job for its holder.
func (s *server) ack(ctx context.Context, f form) (notice, error) {
	mailbox := "mail:" + s.Person
	if f.Get("as") != s.Person || f.Get("subscription") != mailbox {
		return s.ackJob(ctx, f)
	}

	ids := parseIDs(f.Values["item"])
	declined, err := s.declineQuestions(ctx, ids)
	if err != nil {
		return notice{}, err
	}
	acked, err := service.Ack(ctx, s.Inbox, session.Caller{}, app.AckMany{Items: ids, Subscriber: s.Person, Subscription: mailbox})
	if err != nil {
		return notice{}, err
	}

	n := notice{Text: "Done with " + s.describeMessages(ctx, ids), Closed: ids}
	for _, one := range acked {
		n = n.with(one.Notes...)
		if slices.Contains(declined, one.Item) {
			n = n.with(fmt.Sprintf("the sender of #%d goes on with no answer", one.Item))
		} else if one.Repeat {
			n = n.with(fmt.Sprintf("#%d had already been answered or closed", one.Item))
		}
	}
	return n, nil
}

// declineQuestions sends declinedAnswer for those of the messages whose senders wait, and returns their ids (WEB-3.7).
func (s *server) declineQuestions(ctx context.Context, ids []int64) (declined []int64, _ error) {
	blocking, err := s.BlockingQuestions(ctx)
	if err != nil {
		return nil, err
	}
	for _, q := range blocking {
		if q.To != s.Person || !slices.Contains(ids, q.ID) {
			continue
		}
		if _, err := s.Reply(ctx, app.Reply{Message: q.ID, From: s.Person, Text: declinedAnswer}); err != nil {
			return nil, err
		}
		declined = append(declined, q.ID)
	}
	return declined, nil
}

func (s *server) undo(ctx context.Context, f form) (notice, error) {
	ids := parseIDs(f.Values["item"])
	if err := s.Inbox.Reopen(ctx, s.Person, ids); err != nil {
		return notice{}, err
	}
	return notice{Text: "Open again: " + s.describeMessages(ctx, ids)}, nil
}

// describeMessages ends a sentence with the number of some messages, or with the gist of the only one.
func (s *server) describeMessages(ctx context.Context, ids []int64) string {
	if len(ids) != 1 {
		return fmt.Sprintf("%d messages.", len(ids))
	}
	l, _ := s.readMessage(ctx, ids[0]) // after an error, the id alone names it
	if l.ID == 0 {
		return fmt.Sprintf("#%d.", ids[0])
	}
	return fmt.Sprintf("#%d from %s: “%s”", l.ID, l.From, humanize.OneLine(service.Gist(l.Text), maxQuotedBytes))
}
