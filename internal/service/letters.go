package service

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// Bounds of the messages that a person sees at a glance.
const (
	maxLetters     = 5
	maxLetterBytes = 160
)

// OpenMail returns a page of the messages that wait for a person, the most urgent first, and
// the number of all (WEB-2).
func (s *Service) OpenMail(ctx context.Context, o app.OpenMail) ([]app.Letter, int, error) {
	o.Waits = s.Sessions.MayWaitFor
	return s.Inbox.OpenMail(ctx, o)
}

// Blocking returns the questions whose senders wait for an answer now, the oldest first.
func (s *Service) Blocking(ctx context.Context) ([]app.Letter, error) {
	return s.Inbox.Blocking(ctx, s.Sessions.MayWaitFor)
}

// letters puts the first page of OpenMail before the other needs. Now is in the person's time
// zone (SEE-1).
func (g *Status) letters(letters []app.Letter, total int, now time.Time) {
	if len(letters) == 0 {
		return
	}
	to := letters[0].To
	mailbox, _ := inbox.Mailbox(to) // it has one, since it got letters
	rest := slices.DeleteFunc(g.Needs, func(n Need) bool { return n.Agent == to && slices.Contains(n.Do, mailbox) })
	g.Needs = nil
	for _, l := range letters {
		id, text := strconv.FormatInt(l.ID, 10), Line(l.Text, maxLetterBytes)
		switch reply := []string{"reply", id, "…"}; {
		case l.From == "":
			g.need([]string{"show", id}, "a program wrote to %s (%s): %s", to, humanize.Clock(l.At, now), text)
		case l.Blocks:
			g.need(reply, "%s has waited %s for %s: %s", l.From, humanize.Span(max(0, now.Unix()-l.At)), to, text)
		default:
			g.need(reply, "%s wrote to %s (%s): %s", l.From, to, humanize.Clock(l.At, now), text)
		}
		g.last().Or = []string{"ack", id}
	}
	if more := total - len(letters); more > 0 {
		g.need([]string{"web", "--open"}, "%s to %s", humanize.Count(int64(more), "more message"), to)
	}
	g.Needs = append(g.Needs, rest...)
}

// Line returns a text as one line of at most size bytes and an ellipsis, without hidden
// characters.
func Line(text string, size int) string {
	text = strings.Join(strings.Fields(inbox.Strip(text)), " ")
	if len(text) <= size {
		return text
	}
	return domain.Truncate(text, size) + "…"
}
