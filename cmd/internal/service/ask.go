package service

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// Question is a sent message whose sender waits for the answer. The caller must pass it to
// AwaitAnswer, which releases the sender's locks.
type Question struct {
	Sent
	Caller  session.Caller // the session in whose shell the command runs, if any
	release func(answered bool)
}

// Ask sends a question (MSG-5). If the recipient is already waiting for the sender, directly or
// through other agents, Ask returns a *DeadlockError, and the question stays as ordinary mail
// (SES-13).
func (s *Service) Ask(ctx context.Context, m app.Send) (Question, error) {
	if _, err := s.Recipients(m); err != nil {
		return Question{}, err
	}

	release := s.Sessions.LockAsAsker(m.From)
	sent, cycle, err := s.Inbox.Ask(ctx, m, s.Sessions.SoleReaders(), s.Sessions.MayWaitFor)
	if err == nil && len(cycle) > 0 {
		err = &DeadlockError{Question: cycle[len(cycle)-1].ID, text: s.deadlockText(sent, cycle)}
	}
	if err != nil {
		release()
		return Question{}, err
	}

	s.hasConnected.Store(true)
	unlockQuestion := s.Sessions.LockQuestion(sent.ID)
	return Question{Sent: s.withNotes(sent, s.knownNamesOnce(ctx)), release: func(answered bool) {
		unlockQuestion(answered)
		release()
	}}, nil
}

// DeadlockError reports that a question would make agents wait for each other in a cycle.
type DeadlockError struct {
	Question int64 // the id of the message that the sender must answer first
	text     string
}

func (e *DeadlockError) Error() string { return e.text }

// deadlockText describes a cycle of questions. The last one in cycle is addressed to the sender.
func (s *Service) deadlockText(sent app.Sent, cycle []inbox.Question) string {
	var chain strings.Builder
	for _, q := range cycle[1:] {
		chain.WriteString(q.From + ", who waits for ")
	}
	toSender, how := cycle[len(cycle)-1], "reply"
	if !s.options.Mode.servesCalls() {
		how = fmt.Sprintf("%s reply %d '…'", s.options.Program, toSender.ID)
	}
	return fmt.Sprintf("%s waits for %syour answer to message %d (%q); your question stays as message %d, and its answer will come as mail; answer first with %s",
		sent.To, &chain, toSender.ID, humanize.OneLine(toSender.Text, maxGistBytes), sent.ID, how)
}

// AnswerWriter is the output to which AwaitAnswer writes an answer.
type AnswerWriter interface {
	io.Writer
	SetWriteDeadline(time.Time) error
	// HasReader reports whether somebody may still read the answer.
	HasReader() bool
}

// answerOutput wraps an AnswerWriter so that Flush fails if the agent will not see the output. The
// answer is then written, but not marked as delivered.
type answerOutput struct {
	AnswerWriter
	isMissed func() bool
}

var errAnswerMissed = errors.New("the agent does not read the answer")

func (o answerOutput) Flush() error {
	if o.isMissed() {
		return errAnswerMissed
	}
	return nil
}

// AwaitAnswer waits for the answer to q, formats it with form, and writes it to w at most once. If
// ctx ends first, it returns the context's cause, and the answer will arrive as ordinary mail. If
// the agent will not see the output, the answer is still written, for scripts, and also arrives as
// mail.
func (s *Service) AwaitAnswer(ctx context.Context, q Question, w AnswerWriter, form func(from, text string) []byte) (err error) {
	defer func() { q.release(err == nil) }()
	out := answerOutput{w, func() bool { return q.Caller.Name == q.From && s.Sessions.MissesOutput(q.Caller) }}
	return s.Wait(ctx, func(ctx context.Context, _ bool) (app.Step, error) {
		if !w.HasReader() { // such as when a host has killed the shell, but not the command
			return app.Done, &domain.Error{Code: domain.Output, Text: "nobody reads the answer any more", Remedy: "it will be delivered like other mail"}
		}
		step := app.Rest
		_, err := s.Inbox.TakeAnswer(context.WithoutCancel(ctx), q.Sent.Sent, out, func(from, text string) []byte {
			step = app.Done
			return form(from, text)
		})
		if errors.Is(err, errAnswerMissed) {
			return app.Done, nil
		}
		return step, err
	})
}
