package service

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// These limit the messages that status and notifications show.
const (
	maxStatusMessages = 5
	maxGistBytes      = 160
	maxQuestionBytes  = 360
)

// WaitingMessages returns a page of the messages that wait for a person, the most urgent first, and their
// total number. A question is included for as long as it blocks its sender, even if it was acked
// (WEB-2).
func (s *Service) WaitingMessages(ctx context.Context, o app.OpenMail) ([]app.Letter, int, error) {
	s.releaseMail(ctx, o.To)
	o.Waits = s.Sessions.MayWaitFor
	page, total, err := s.Inbox.OpenMail(ctx, o)
	if err != nil {
		return nil, 0, err
	}
	acked, err := s.BlockingQuestions(ctx)
	if err != nil {
		return page, total, err
	}

	acked = slices.DeleteFunc(acked, func(l app.Letter) bool { return l.To != o.To || !l.Done })
	if o.Skip == 0 && o.Limit > 0 {
		page = slices.Concat(acked, page)
	}
	return page, total + len(acked), nil
}

// BlockingQuestions returns the questions whose senders are waiting for an answer, the oldest
// first. The search reads many messages and mostly finds no open question. In that case it is not
// repeated until the inbox changes.
func (s *Service) BlockingQuestions(ctx context.Context) ([]app.Letter, error) {
	version, err := s.Inbox.Version(ctx)
	if err != nil {
		return nil, err
	}
	if known := s.questionFreeVersion.Load(); known != nil && *known == version {
		return nil, nil
	}

	hasOpenQuestion := false // if set, the result is not cached: a sender can start waiting without changing the inbox
	questions, err := s.Inbox.Blocking(ctx, func(question inbox.Question) bool {
		hasOpenQuestion = true
		return s.Sessions.MayWaitFor(question)
	})
	foundNone := err == nil && len(questions) == 0 && !hasOpenQuestion
	if foundNone && version != nil {
		s.questionFreeVersion.Store(&version)
	}
	return questions, err
}

// prependMessages puts a person's agenda at the front of NeedsUser. letters is the first page of
// the person's open messages, and total counts all pages. It removes the finding about the person's
// unread mail, which the messages make redundant. now is in the user's time zone (SEE-1).
func (status *Status) prependMessages(letters []app.Letter, total int, now time.Time) {
	if len(letters) == 0 {
		return
	}
	to := letters[0].To
	mailbox, _ := inbox.Mailbox(to) // a message's recipient always has a mailbox
	alarms, rest := SplitNotifiable(slices.DeleteFunc(status.NeedsUser, func(f Finding) bool { return f.Agent == to && slices.Contains(f.Command, mailbox) }))
	status.NeedsUser = Agenda{Messages: letters, OpenMessages: total, Alarms: alarms}.Findings(now)
	if more := total - len(letters); more > 0 {
		status.add(Finding{Text: humanize.Count(int64(more), "more message") + " to " + to, Command: []string{"web", "--open"}})
	}
	status.NeedsUser = append(status.NeedsUser, rest...)
}

// messageFinding returns the finding for an open message.
func messageFinding(l app.Letter, now time.Time) Finding {
	if l.From == "" {
		_ = json.Unmarshal([]byte(l.Text), &l.Text) // a string appears as its text, and other payloads stay JSON
	}
	id, text := strconv.FormatInt(l.ID, 10), humanize.OneLine(l.Text, maxGistBytes)
	finding := Finding{Command: []string{"reply", id, "…"}, OtherCommand: []string{"ack", id}, Message: l, Key: fmt.Sprint("message ", l.ID, l.At)} // the time is needed, because a new database reuses ids
	switch {
	case l.From == "":
		finding.Command, finding.Text = []string{"show", id}, fmt.Sprintf("a program wrote to %s (%s): %s", l.To, humanize.Clock(l.At, now), text)
	case l.Blocks: // an ack would not unblock the sender
		finding.OtherCommand, finding.Text = nil, fmt.Sprintf("%s has waited %s for %s: %s", l.From, humanize.Span(max(0, now.Unix()-l.At)), l.To, text)
	default:
		finding.Text = fmt.Sprintf("%s wrote to %s (%s): %s", l.From, l.To, humanize.Clock(l.At, now), text)
	}
	return finding
}

// Gist shortens a message to one line: its closing question if it has one, or else its beginning.
func Gist(text string) string {
	return humanize.OneLine(cmp.Or(ClosingQuestion(text), text), maxGistBytes)
}

// ClosingQuestion returns the last line of a text if that is a short question, or else "".
func ClosingQuestion(text string) string {
	text = strings.TrimSpace(inbox.Strip(text))
	if last := text[strings.LastIndexByte(text, '\n')+1:]; len(last) < maxQuestionBytes && strings.Contains(last+" ", "? ") {
		return last
	}
	return ""
}
