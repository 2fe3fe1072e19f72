package session

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/history"
	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/domain/sessionjobs"
	"github.com/tundish-go/tundish/cmd/internal/session/records"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// History returns the recorded events that match a query, the latest first.
func (r *Registry) History(query records.EventQuery) iter.Seq[history.Event] {
	return r.Records.Events(query)
}

// RecordEvent adds an event to the history. It never waits, and ignores errors (LOG-3).
func (r *Registry) RecordEvent(event history.Event) { r.Records.RecordEvent(event) }

// RecordRunEvent is RecordEvent for a runner, whose database may never have had a session.
func (r *Registry) RecordRunEvent(event history.Event) { r.Records.RecordRunEvent(event) }

// WakeUpsToday returns how often each agent has been woken since midnight in now's time zone. All
// commands and pages that show this count get it from here (LOG-4).
func (r *Registry) WakeUpsToday(now time.Time) map[string]int {
	midnight := time.Date(now.Year(), now.Month(), now.Day(), 0, 0, 0, 0, now.Location())
	counts := map[string]int{}
	for event := range r.Records.Events(records.EventQuery{Since: midnight, Kind: history.Woken}) {
		counts[event.Agent]++
	}
	return counts
}

// RecordNews adds an event of the poller about a branch to the history. An event without an agent
// is filed under the open session that receives the branch's news, or else under the last session
// that pushed the branch within a week.
func (r *Registry) RecordNews(branch Upstream, event history.Event) {
	event.Repo, event.Branch = branch.Repo, branch.Branch
	open := r.Living()
	if recipient := (&rules.KnownSessions{Open: open}).Recipient(branch); recipient != nil {
		event.Agent = cmp.Or(event.Agent, recipient.Name)
	} else if event.Agent == "" {
		event.Agent = r.lastPusher(branch)
	}
	r.Records.RecordEvent(event)

	// A closed session has no waiter, which would otherwise record why the failure wakes nobody.
	isClosed := event.Agent != "" && !slices.ContainsFunc(open, func(s *Record) bool { return s.Name == event.Agent })
	if isClosed && event.IsTrouble() && len(event.Items) > 0 {
		r.Records.RecordEvent(history.Event{Kind: history.Held, Agent: event.Agent, Items: event.Items, Reason: string(rules.Closed)})
	}
}

// lastPusher returns the name of the last session that pushed a branch recently, or "". It first
// looks at the pushes of closed sessions that are still watched. The history has the others, but
// cannot tell namesakes on two servers apart.
func (r *Registry) lastPusher(branch Upstream) string {
	for _, push := range r.Records.ClosedPushes().Recent(time.Now().Unix()) {
		if push.Same(branch) {
			return push.Agent
		}
	}
	for push := range r.Records.Events(records.EventQuery{Since: time.Now().Add(-rules.Week), Kind: history.Pushed}) {
		if branch.Same(Upstream{Repo: push.Repo, Branch: push.Branch}) {
			return push.Agent
		}
	}
	return ""
}

// RecordHookError adds an error to the history of a hook's session. part is "hook" or "waiter".
func (r *Registry) RecordHookError(h *Hook, part string, err error) {
	name := h.role()
	if s := r.Records.ByConversation(h.Host.Name, h.Input.Conversation); s != nil {
		name = s.Name
	}
	r.Records.RecordEvent(errorEvent(name, part, err))
}

func errorEvent(name, part string, err error) history.Event {
	return history.Event{Kind: history.Failed, Agent: name, Reason: part, Detail: err.Error()}
}

// occasion returns the reason with which the history records what a hook has printed.
func (c *hookCall) occasion() string {
	switch {
	case c.Input.Notice:
		return history.WithNotice
	case c.isSessionStart():
		return history.AtStart
	case c.Input.Typed:
		return history.WithPrompt
	case c.Event.Continues:
		return history.AtTurnEnd
	}
	return history.InTurn
}

// recordRepeat records the saved mail of which the agent was told again, with an event for each cause and form.
func (r *Registry) recordRepeat(s *Record, mail receipts.Mail, occasion string) {
	for len(mail) > 0 {
		event := eventOfRepeat(mail[0])
		alike := mail.Where(func(one receipts.Delivery) bool {
			return one.Cause == mail[0].Cause && one.NextForm() == mail[0].NextForm()
		})
		event.Kind, event.Agent, event.Items, event.Reason = history.Delivered, s.Name, alike.Items(), occasion

		hasOnlyWords := len(event.Items) == 0 || mail[0].Form == receipts.GoOn
		if isWakeUpRecorded := occasion == history.WithNotice && hasOnlyWords; !isWakeUpRecorded {
			r.Records.RecordEvent(event)
		}
		mail = mail.Without(alike)
	}
}

// eventOfRepeat returns an event that says why and how the agent was told of a delivery again.
func eventOfRepeat(one receipts.Delivery) history.Event {
	return history.Event{Cause: string(one.Cause), Detail: string(one.NextForm())}
}

// recordWakeUp records a wake-up for new items, for a repeat, or without either for a note about jobs. It takes the time
// at which the wake-up began, because the host's hooks may have recorded later events by now.
func (w *Waiter) recordWakeUp(began time.Time, items []int64, repeated receipts.Mail) {
	w.lastRecorded = history.Event{}
	event := history.Event{Items: items}
	if isOnlyRepeat := len(repeated) > 0 && len(items) <= len(repeated.Items()); isOnlyRepeat {
		event = eventOfRepeat(repeated[0])
		event.Items = repeated.Items()
	} else {
		defer w.registry.recordRepeat(w.session, repeated, history.WithWakeUp)
		event.Items = slices.DeleteFunc(slices.Clone(items), func(id int64) bool { return slices.Contains(repeated.Items(), id) })
	}
	event.At, event.Kind, event.Agent = began, history.Woken, w.session.Name

	switch {
	case event.Detail == string(receipts.GoOn): // the notice brings no mail
	case len(event.Items) > 0 && w.hook.Host.Sessions.Notify != nil:
		event.Reason = history.WithNotice
	case len(event.Items) == 0 && event.Cause == "" && w.worker.Holds(sessionjobs.NeedsNudge):
		event.Reason = history.ForJob
	case len(event.Items) == 0 && event.Cause == "" && w.worker.Has(sessionjobs.NeedsNudge):
		event.Reason = history.ForQuestion
	}
	w.registry.Records.RecordEvent(event)
}

// recordBlocker records why the mail that the waiter has found does not wake the session.
func (w *Waiter) recordBlocker(mail unreadMail) {
	if w.nextBlocker.Reason == "" || w.nextBlocker.Reason == rules.NoticeSent { // the notice has an event of its own
		return
	}
	event := history.Event{Kind: history.Held, Agent: w.session.Name, Reason: string(w.nextBlocker.Reason), Detail: w.nextBlocker.Detail, Until: w.nextBlocker.Until}
	if mail.First != 0 {
		event.Items = []int64{mail.First}
	}
	w.recordState(event)
}

// recordError records an error of the waiter. It ignores a subscription that does not exist yet,
// and the cancellation of the wait.
func (w *Waiter) recordError(err error) {
	if err != nil && domain.CodeOf(err) != domain.NotFound && !errors.Is(err, context.Canceled) {
		w.recordState(errorEvent(w.session.Name, "waiter", err))
	}
}

// recordState adds an event about a lasting condition, such as a blocker or an error, to the
// history. It skips the event if it repeats the last one that this waiter recorded, so that
// repeated checks with the same result touch no file.
func (w *Waiter) recordState(event history.Event) {
	if !event.Repeats(w.lastRecorded) {
		w.lastRecorded = event
		w.registry.Records.RecordEvent(event)
	}
}

func itemsOf(plan inbox.Plan) []int64 {
	var items writtenItems
	items.add(plan)
	return items
}
