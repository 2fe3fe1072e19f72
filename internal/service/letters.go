package service

import (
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

// letters puts the messages to a person before the other needs, the newest first. letters has
// those that wait for an answer, the oldest first. Now is in the person's time zone (SEE-1).
func (g *Status) letters(letters []app.Letter, now time.Time) {
	if len(letters) == 0 {
		return
	}
	to := letters[0].To
	mailbox, _ := inbox.Mailbox(to) // it has one, since it got letters
	rest := slices.DeleteFunc(g.Needs, func(n Need) bool { return n.Agent == to && slices.Contains(n.Do, mailbox) })
	g.Needs = nil
	for i, l := range slices.Backward(letters) {
		if shown := len(letters) - 1 - i; shown == maxLetters {
			g.need([]string{"web", "--open"}, "%s to %s", humanize.Count(int64(i)+1, "more message"), to)
			break
		}
		id := strconv.FormatInt(l.ID, 10)
		g.need([]string{"reply", id, "…"}, "%s wrote to %s (%s): %s", l.From, to, humanize.Clock(l.At, now), Line(l.Text, maxLetterBytes))
		g.last().Or = []string{"ack", id}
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
