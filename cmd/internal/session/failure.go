package session

import (
	"context"
	"slices"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/internal/domain/jobs"
)

// saveTurnMail saves the text of a delivery until a turn succeeds, so that it can be repeated if
// the turn fails. It does nothing for a host that does not report failed turns. The text is
// appended to the deliveries that are already saved, if one hook can print them all. Otherwise it
// replaces them, and their text remains only in the conversation.
func (r *Registry) saveTurnMail(agentHost host.Host, s *Record, text string, items int64) {
	if agentHost.Sessions.Activity == nil || s.Key == "" || s.Headless {
		return
	}
	mail := r.Records.TurnMail(s)
	if all := r.Records.TurnText(s) + text; len(host.RepeatNote+all) <= agentHost.MaxBytes {
		text, items = all, items+mail.Items
	}
	mail.Items = items
	r.Records.SetTurnMail(s, mail, text)
}

// failedMail returns the saved mail of a session's turn. failed reports whether that turn has
// failed, and the mail has not been repeated since (WAKE-10).
func (r *Registry) failedMail(s *Record) (mail rules.TurnMail, failed bool) {
	if s.Key == "" {
		return mail, false
	}
	mail = r.Records.TurnMail(s)
	if mail.Delivered.IsZero() {
		return mail, false
	}
	if !mail.FailedWith(r.traces.LastFailure(s)) {
		return mail, false
	}
	return mail, r.Records.TurnText(s) != "" || r.Records.Worker(s).HasWork() // the saved text lacks the jobs
}

func (r *Registry) hasFailedMail(s *Record) bool {
	_, failed := r.failedMail(s)
	return failed
}

// failedItems counts the items that were delivered in a turn that then failed.
func (r *Registry) failedItems(s *Record) int64 {
	if mail, failed := r.failedMail(s); failed {
		return max(mail.Items, 1) // an earlier release has stored no count
	}
	return 0
}

// repeatedText returns the mail of a failed turn, followed by a note on the jobs that the session still holds.
func (r *Registry) repeatedText(s *Record, program string) string {
	held := jobNote{worker: jobs.Worker{Held: r.Records.Worker(s).Held}, occasion: jobs.AfterBreak, name: s.Name, program: program}
	return host.RepeatNote + r.Records.TurnText(s) + held.text()
}

// repeatFailedMail passes the mail of a failed turn to write, and counts the repeat.
func (r *Registry) repeatFailedMail(s *Record, program string, write func(text string) error) error {
	err := write(r.repeatedText(s, program))
	if err == nil {
		r.countRepeat(s)
	}
	return err
}

// countRepeat records that the mail of a failed turn was delivered again. The mail stays saved,
// because the next turn may fail too.
func (r *Registry) countRepeat(s *Record) {
	mail := r.Records.TurnMail(s)
	r.Records.SetTurnMail(s, rules.TurnMail{Items: mail.Items, Repeats: mail.Repeats + 1}, r.Records.TurnText(s))
}

// pullAfterFailure prints the mail of a failed turn again, in the hook of a prompt. New mail
// follows if there is room, and otherwise waits for the next hook.
func (r *Registry) pullAfterFailure(ctx context.Context, in *app.Inbox, d *Delivery, s *Record, greeting string) (pulled app.Pulled, err error) {
	if d.Input.Typed { // for a notice, the history has the wake-up already
		r.recordDelivery(d, s, nil)
	}
	first := greeting + r.repeatedText(s, d.Pull.Program)
	if len(first) > d.Pull.MaxBytes/2 {
		return pulled, r.repeatFailedMail(s, d.Pull.Program, func(text string) error { return d.writeText(greeting, text) })
	}
	if pulled, err = r.pull(ctx, in, d, s, first); err == nil {
		r.countRepeat(s)
	}
	return pulled, err
}

// carryFailedMail moves the mail of a failed turn to the next conversation with the same name,
// because a user whose login has expired often starts a new conversation. left is the record that s
// had before this conversation.
func (r *Registry) carryFailedMail(set *rules.KnownSessions, left, s *Record) {
	if s.Key == "" || s.Headless {
		return
	}
	previous := left
	if i := slices.IndexFunc(set.Open, func(other *Record) bool { return other.Ended && other.Name == s.Name }); i >= 0 {
		previous = set.Open[i] // its host was killed
	} else if left.Name != s.Name {
		previous = r.Records.ClosedAs(s.Name)
	}
	if previous == nil || previous.Conversation == s.Conversation || previous.Host != s.Host {
		return
	}
	if mail, failed := r.failedMail(previous); failed && !r.hasFailedMail(s) {
		r.Records.SetTurnMail(s, rules.TurnMail{Items: mail.Items, Carried: true}, r.Records.TurnText(previous))
		r.Records.DropTurnMail(previous)
	}
}

// recordFailedTurn adds the error that ended a session's turn to the history. Codex runs no hook
// after an error, so the waiter and the notifier call this regularly. Record.FailedAt keeps an
// error from being added twice.
func (r *Registry) recordFailedTurn(ctx context.Context, s *Record) {
	if r.traces.Activity(s).InTurn || s.Key == "" || s.EndedByHook() {
		return
	}
	failure := r.traces.LastFailure(s)
	isNew := func(s *Record) bool { return failure.At.UnixMicro() > max(s.FailedAt, s.ShownAt) }
	if !isNew(s) {
		return
	}
	_ = r.Edit(ctx, s, func(s *Record) error { // on failure, the next check tries again
		if isNew(s) {
			s.FailedAt = failure.At.UnixMicro()
			r.Records.RecordEvent(history.Event{
				At: failure.At, Kind: history.TurnFailed, Agent: s.Name, Reason: string(failure.Reason()), Detail: failure.Code, Until: failure.Reset,
			})
		}
		return nil
	})
}

// RecordFailedTurns adds the failed turns of all open sessions to the history.
func (r *Registry) RecordFailedTurns(ctx context.Context) {
	for _, s := range r.Records.Sessions() {
		r.recordFailedTurn(ctx, s)
	}
}
