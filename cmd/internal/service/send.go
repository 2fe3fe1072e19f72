package service

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/source"
)

// Everybody is the recipient that stands for all open sessions except the sender's (SES-14).
const Everybody = "@all"

// Sent is a stored message, with notes for its sender.
type Sent struct {
	app.Sent
	Notes []string
	// IsStray is set if nobody has ever used the recipient's name, which may therefore be mistyped.
	IsStray bool
}

// Recipients returns the names to which a message goes. m.To is one name, a comma-separated list,
// or Everybody. A question must have a single recipient (SES-14), and be sent at once (MSG-10).
func (s *Service) Recipients(m app.Send) (names []string, err error) {
	if m.Wait > 0 && (m.To == Everybody || strings.Contains(m.To, ",")) {
		return nil, &domain.Error{
			Code: domain.Invalid, Text: fmt.Sprintf("%s takes one agent, not %q", s.flagName("wait"), domain.Shorten(m.To)),
			Remedy: "ask each agent separately, or leave it out and get the answers as mail",
		}
	}
	if m.Wait > 0 && (m.Release != inbox.When{} || m.Dedupe != "") { // the answer to a duplicate may have been taken already
		return nil, &domain.Error{
			Code:   domain.Invalid,
			Text:   fmt.Sprintf("%s cannot be used with %s, %s or %s", s.flagName("wait"), s.flagName("delay"), s.flagName("at"), s.flagName("dedupe")),
			Remedy: "leave it out, and get the answer as mail",
		}
	}

	if m.To == Everybody {
		return s.otherOpenAgents(m.From)
	}
	isListed := map[string]bool{}
	for name := range strings.SplitSeq(m.To, ",") {
		if _, err := inbox.Mailbox(name); err != nil {
			return nil, err
		}
		if !isListed[name] {
			names, isListed[name] = append(names, name), true
		}
	}
	return names, nil
}

// otherOpenAgents returns the names of all agents with an open session, except me. It fails if
// there are none.
func (s *Service) otherOpenAgents(me string) (names []string, err error) {
	present, err := s.Sessions.Agents(time.Now())
	if err != nil {
		return nil, err
	}

	for _, name := range slices.Sorted(maps.Keys(present)) {
		if _, noMailbox := inbox.Mailbox(name); noMailbox == nil && name != me && isOpen(present[name]) {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return nil, &domain.Error{
			Code: domain.NotFound, Text: Everybody + " reaches nobody: no other session is open on this machine", Remedy: "name an agent; tundish agents lists them",
		}
	}
	return names, nil
}

// isOpen reports whether an agent is running: it has an open session, a waiter that would wake it,
// or a session in another container.
func isOpen(a session.Agent) bool {
	hasOpenSession := len(a.Sessions) > 0 && a.Sessions[0].State != session.Closed
	return hasOpenSession || a.CanWake || a.Elsewhere
}

// Send stores a message for all of its recipients, or for none.
func (s *Service) Send(ctx context.Context, m app.Send) ([]Sent, error) {
	readers, err := s.Recipients(m)
	if err != nil {
		return nil, err
	}
	stored, err := s.Inbox.SendEach(ctx, m, readers)
	if err != nil {
		return nil, err
	}

	sent := make([]Sent, len(stored))
	knownNames := s.knownNamesOnce(ctx)
	for i, one := range stored {
		sent[i] = s.withNotes(one, knownNames)
	}

	if s.isScheduledForThePast(m.Release) && !sent[0].Duplicate {
		sent[0].Notes = append(sent[0].Notes, "the time of "+s.flagName("at")+" has passed, so the message is due at once")
	}
	return sent, nil
}

// withNotes adds a note if the recipient is paused, closed or unknown, and records in the history
// why the message will wake nobody (MSG-6, SES-12).
func (s *Service) withNotes(sent app.Sent, knownNames func() []string) Sent {
	if sent.Duplicate {
		return Sent{Sent: sent, Notes: []string{"duplicate: " + sent.To + " was sent a message with this " + s.flagName("dedupe") + " before"}}
	}

	reader, _ := s.Sessions.Agent(sent.To, s.options.Now()) // after an error, the recipient counts as having no session
	isPresent := isOpen(reader) || reader.HasPageOpen || s.Sessions.IsRoleShared(sent.To)
	switch {
	case isPresent && sent.Scheduled != 0: // a dialog or a pause may be over by then
		return Sent{Sent: sent}
	case isPresent:
		isIdle := len(reader.Sessions) > 0 && reader.Sessions[0].State == session.Idle
		if isIdle && !reader.CanWake && !reader.Waits {
			s.recordBlocker(sent, rules.NoWaiter)
		}
		return Sent{Sent: sent, Notes: s.delayNotes(sent.To, reader)}
	case len(reader.Sessions) > 0:
		s.recordBlocker(sent, rules.Closed)
		return Sent{Sent: sent, Notes: []string{closedNote(sent.To, reader)}}
	case sent.Unknown && s.Sessions.Sources.HasSender(sent.To):
		return Sent{Sent: sent, Notes: []string{sent.To + " is a source, so nobody reads this message; write to an agent or to your user"}, IsStray: true}
	case sent.Unknown && sent.To != s.Sessions.Person(): // the user's name is valid even if unused
		return Sent{Sent: sent, Notes: unknownRecipientNote(sent, knownNames()), IsStray: true}
	}
	return Sent{Sent: sent}
}

// Reply answers a message. It adds a note if that message was addressed to somebody else, because
// the caller may be using the wrong name (MSG-4).
func (s *Service) Reply(ctx context.Context, r app.Reply) (sent Sent, err error) {
	if item, err := s.Inbox.Item(ctx, r.Message); err == nil && source.HasSent(item.Item) { // Reply reports the error
		return sent, &domain.Error{
			Code: domain.Invalid, Text: fmt.Sprintf("message %d is from %s, which reads no answers", r.Message, *item.Key),
			Remedy: "report where its request says, or send a message to your user",
		}
	}

	r.Asks = s.Sessions.MayAsk
	if sent.Sent, err = s.Inbox.Reply(ctx, r); sent.Asked != "" {
		sent.Notes = []string{fmt.Sprintf("message %d was sent to %s, and the answer went out as %s", r.Message, sent.Asked, sent.From)}
	}
	if err != nil {
		return sent, err
	}
	s.Sessions.RemoveQuestion(r.Message)

	reader, _ := s.Sessions.Agent(sent.To, s.options.Now()) // after an error, the recipient counts as having no session
	if s.IsClosed(sent.To) {
		sent.Notes = append(sent.Notes, closedNote(sent.To, reader))
		s.recordBlocker(sent.Sent, rules.Closed)
	} else {
		sent.Notes = append(sent.Notes, s.delayNotes(sent.To, reader)...)
	}
	return sent, nil
}

// recordBlocker records in the history why a message wakes nobody. Normally the recipient's waiter
// records that, so call it only if the recipient has no waiter (LOG-1).
func (s *Service) recordBlocker(sent app.Sent, reason rules.Reason) {
	if sent.Scheduled != 0 {
		return
	}
	s.Sessions.RecordEvent(history.Event{Kind: history.Held, Agent: sent.To, Items: []int64{sent.ID}, Reason: string(reason)})
}

// IsClosed reports whether an agent has had sessions, and nobody reads its mail now.
func (s *Service) IsClosed(name string) bool {
	reader, _ := s.Sessions.Agent(name, s.options.Now()) // after an error, the agent counts as having no session
	if !(Agent{Wake: reader}).Closed() {
		return false
	}
	hasOtherReader := reader.HasPageOpen || s.Sessions.IsRoleShared(name) || s.Sessions.IsAsking(name)
	return !hasOtherReader
}

// delayNotes returns a note if a lack of hooks, a dialog or a pause keeps all sessions of a recipient from
// reading a message.
func (s *Service) delayNotes(name string, reader session.Agent) []string {
	if note := removedHooksNote(name, reader); note != "" {
		return []string{note}
	}
	hasNoDialog := func(one session.Session) bool { return one.Dialog == "" || one.SubagentAsks }
	if len(reader.Sessions) > 0 && !slices.ContainsFunc(reader.Sessions, hasNoDialog) {
		return []string{fmt.Sprintf("%s waits at a dialog (%s); the message waits until that is answered", name, reader.Sessions[0].Dialog)}
	}
	return s.pauseNotes(name, reader)
}

// pauseNotes returns a note if all sessions of a recipient are idle and paused (WAKE-11.5). It promises
// no wake-up after the pause, because waking may also be off.
func (s *Service) pauseNotes(name string, reader session.Agent) []string {
	mayReadSoon := func(one session.Session) bool { return one.State != session.Idle || one.PausedUntil.IsZero() }
	if len(reader.Sessions) == 0 || slices.ContainsFunc(reader.Sessions, mayReadSoon) {
		return nil
	}
	first := slices.MinFunc(reader.Sessions, func(a, b session.Session) int { return a.PausedUntil.Compare(b.PausedUntil) })
	pause := rules.Pause{Agent: name, Until: first.PausedUntil}
	return []string{PauseText(pause, s.options.Now().Local()) + "; until then, only a prompt delivers the message"}
}

// removedHooksNote returns a note if no session of a recipient has hooks any more, and otherwise "".
func removedHooksNote(name string, reader session.Agent) string {
	if !(Agent{Wake: reader}).HasNoHooks() {
		return ""
	}
	finding := explainRemovedHooks(name, reader.Sessions[0].Host)
	return finding.Text + "; " + finding.Remedy
}

func closedNote(name string, reader session.Agent) string {
	if note := removedHooksNote(name, reader); note != "" {
		return note
	}
	return "the session of " + name + " is closed; the message waits for the next one"
}
