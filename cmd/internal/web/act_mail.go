package web

import (
	"context"
	"fmt"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// maxQuotedBytes is how much of a message or a job a notice quotes.
const maxQuotedBytes = 60

// declinedAnswer is sent to an agent that is waiting for an answer, if the user declines its question.
const declinedAnswer = "[No answer: your question was closed on the web page. This is not an approval.]"

// ack marks the person's own messages as done, or else acks a job for its holder.
func (s *server) ack(ctx context.Context, f form) (notice, error) {
	mailbox := "mail:" + s.Person
	if f.Get("as") != s.Person || f.Get("subscription") != mailbox {
		return s.ackJob(ctx, f)
	}

	ids := parseIDs(f.Values["item"])
	declined, err := s.declineQuestions(ctx, f, ids)
	if err != nil {
		return notice{}, err
	}
	acked, err := service.Ack(ctx, s.Inbox, session.Caller{}, app.AckMany{Items: ids, Subscriber: s.Person, Subscription: mailbox})
	if err != nil {
		return notice{}, err
	}

	n := notice{Text: "Done with " + s.describeMessages(ctx, ids)}
	if len(declined) == 0 { // nothing can make a sender wait again
		n.undo = reversal{"undo", "item", f.Values["item"]}
	}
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

// declineQuestions sends declinedAnswer for those of the messages whose senders wait, and returns their ids. That
// cannot be undone, so it always asks first (WEB-3.7).
func (s *server) declineQuestions(ctx context.Context, f form, ids []int64) (declined []int64, _ error) {
	blocking, err := s.BlockingQuestions(ctx)
	if err != nil {
		return nil, err
	}
	waiting := slices.DeleteFunc(blocking, func(l app.Letter) bool { return l.To != s.Person || !slices.Contains(ids, l.ID) })

	if len(waiting) > 0 {
		q := question{Text: "The agent will be told that no answer is coming. This cannot be undone.", Yes: "Decline the question"}
		for _, l := range waiting {
			q.Warnings = append(q.Warnings, describeWait(l))
		}
		if err := f.require(q); err != nil {
			return nil, err
		}
	}

	for _, l := range waiting {
		if _, err := s.Reply(ctx, app.Reply{Message: l.ID, From: s.Person, Text: declinedAnswer}); err != nil {
			return nil, err
		}
		declined = append(declined, l.ID)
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
