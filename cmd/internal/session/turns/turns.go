// Package turns follows the turns of each session for its user: who has begun them, which subagents go on
// working, what the agent said last, and which of its messages a prompt has settled (SEE-5 to SEE-8).
// A hook calls [Tracker.BeforeMail] and [Tracker.AfterMail].
package turns

import (
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/domain/stops"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/session/reconcile"
	"github.com/tundish-go/tundish/cmd/internal/session/screen"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Tracker stores and reads what is known about turns. It is safe for concurrent use.
type Tracker struct {
	sessions *reconcile.Reconciler
	traces   *screen.Traces
}

// For returns the Tracker of some sessions.
func For(sessions *reconcile.Reconciler, traces *screen.Traces) Tracker {
	return Tracker{sessions, traces}
}

// Hook is one call of a hook.
type Hook struct {
	Host     host.Host
	Input    *host.Input
	Getenv   func(name string) string
	EndsTurn bool // the turn of the session or its subagent ends, unless the hook prints something

	NoLastWords  bool   // the setting last_words is false
	NotifiedName string // the setting notify.as
}

func (h Hook) endsOwnTurn() bool { return h.EndsTurn && !h.Input.Subagent }

func (h Hook) isOwnPrompt() bool { return h.Input.IsPrompt() && !h.Input.Subagent && !h.EndsTurn }

// PromptOrigin returns the origin of the hook's prompt. Mail has got its own when it was delivered (SEE-7.4).
func (h Hook) PromptOrigin(s *rules.Session) stops.Origin {
	switch in := h.Input; {
	case !h.isOwnPrompt(), in.Notice, in.HoldsMail:
		return stops.Nobody
	case !in.Typed: // a task of the host has ended
		return stops.HostTask
	case in.Relayed, s.Headless, s.Timers.MaySubmit(in.Prompt, time.Now().Unix()):
		return stops.Others
	}
	return stops.User
}

// BeforeMail records the session's subagents and timers, and settles its messages if the user has typed. It
// reports whether the host would show mail that the hook prints (HOOK-5.3, HOOK-5.4).
func (t Tracker) BeforeMail(ctx context.Context, in *app.Internal, h Hook, s *rules.Session) (showsMail bool, err error) {
	takesText := !h.Input.TakesNoText
	if s.Key == "" {
		return takesText, nil
	}
	err = errors.Join(t.TrackSubagents(ctx, h, s), t.trackTimers(ctx, h, s))
	if h.PromptOrigin(s) == stops.User {
		t.settleMessages(ctx, in, h, s)
	}
	t.trackRecount(h, s)
	isAtLimit := h.endsOwnTurn() && !t.sessions.Records.Task(s).MayContinue(h.Host.ContinuationLimit(h.Getenv), h.Input.WasContinued)
	return takesText && !isAtLimit, err
}

// trackRecount records that the host has reset its count of a turn's continuations. The time of the last hook could not
// show that, because subagents run hooks too, and the hooks of other programs continue turns.
func (t Tracker) trackRecount(h Hook, s *rules.Session) {
	if h.Input.Subagent || !slices.Contains(h.Host.Sessions.RecountEvents, h.Input.Event) {
		return
	}
	if task := t.sessions.Records.Task(s); task != task.AfterRecount() {
		t.sessions.Records.SetTask(s, task.AfterRecount())
	}
}

// AfterMail updates the task and the last words of a session. before and s are its record before and after
// the hook, and mail is the origin of what that has delivered. A hook within a turn that has delivered nothing
// touches no file here.
func (t Tracker) AfterMail(h Hook, before, s *rules.Session, mail stops.Origin) {
	beginsTurn := s.Working && (!before.Working || h.isOwnPrompt() || h.EndsTurn)
	if s.Key == "" || h.Input.Subagent || !beginsTurn && !h.EndsTurn && mail == stops.Nobody {
		return
	}
	records := t.sessions.Records
	task := records.Task(s)
	if h.EndsTurn {
		task = t.withUnpromptedTurn(h, before, task)
		end := stops.End{
			At: time.Now().UnixMicro(), UserAt: records.UserAt(), LastHookAt: before.WorkedAt,
			Commands: int64(h.Input.BackgroundCommands), WasContinued: h.Input.WasContinued,
		}
		t.saveLastWords(h, s, task, end)
		task = task.AfterEnd(end)
	}

	prompt := h.PromptOrigin(s)
	task = t.after(s, task, max(prompt, mail), beginsTurn)
	if prompt == stops.User {
		records.SetUserAt(task.GivenAt)
		if h.Input.StartsLoop {
			task = task.GivenToTimer()
		}
	}
	if beginsTurn {
		task.BeganAt, task.IsPrompted = s.WorkedAt, task.IsPrompted || h.isOwnPrompt() || h.EndsTurn
	}
	records.SetTask(s, task)
}

// withUnpromptedTurn returns the task at the end of a turn. If nothing that tundish has seen began that turn, the
// user did, as with /goal in Codex or ! in Claude Code (SEE-8.1). s is the record before the hook.
func (t Tracker) withUnpromptedTurn(h Hook, s *rules.Session, task stops.Task) stops.Task {
	turnBegan := h.Host.Sessions.TurnBegan
	if turnBegan == nil || task.IsPrompted || h.Input.WasContinued || s.Headless {
		return task
	}
	beganAt := time.Now().UnixMicro()
	if s.Working && task.BeganAt != 0 {
		beganAt = task.BeganAt
	}
	if byHost := turnBegan(s.Trace); !byHost.IsZero() {
		beganAt = max(min(beganAt, byHost.UnixMicro()), task.IdleSince)
	}
	t.sessions.Records.SetLastWords(s, rules.LastWords{})
	return task.After(stops.User, true, beganAt)
}

// interruptionDelay is how long after a hook its host may still be reported as idle.
const interruptionDelay = time.Second

// NoteInterruption records that a session's turn has ended without a hook, if its host says so. The next turn is
// then the user's, unless something else is seen to begin it (SEE-8.1).
func (t Tracker) NoteInterruption(s *rules.Session, now time.Time) {
	if !s.Working || now.Sub(time.UnixMicro(s.WorkedAt)) < interruptionDelay || t.traces.Activity(s).InTurn {
		return
	}
	if _, err := os.Stat(s.Trace); err != nil { // the host says nothing
		return
	}
	if task := t.sessions.Records.Task(s); task.IsPrompted {
		task.IsPrompted = false
		t.sessions.Records.SetTask(s, task)
	}
}

// AfterWakeUp records the origin of the mail with which a waiter has woken a session.
func (t Tracker) AfterWakeUp(s *rules.Session, mail stops.Origin) {
	if records := t.sessions.Records; s.Key != "" {
		task := t.after(s, records.Task(s), mail, true)
		task.IsPrompted = true
		records.SetTask(s, task)
	}
}

// after returns a session's task after a prompt or mail. New work of the user's answers the last words, so it
// removes them (SEE-6.1).
func (t Tracker) after(s *rules.Session, task stops.Task, origin stops.Origin, beginsTurn bool) stops.Task {
	if origin == stops.User {
		t.sessions.Records.SetLastWords(s, rules.LastWords{})
	}
	return task.After(t.withSubagents(s, origin), beginsTurn, time.Now().UnixMicro())
}

// withSubagents returns the origin of a turn. While subagents go on with a task, others cannot take it over (SEE-5.1).
func (t Tracker) withSubagents(s *rules.Session, origin stops.Origin) stops.Origin {
	if origin == stops.Others && len(s.Subagents) > 0 && t.traces.Activity(s).HasBusySubagent {
		return stops.Sequel
	}
	return origin
}

// OriginOf returns the origin of an item that a session has received. isBranchNews says that a branch
// subscription has brought it.
func (t Tracker) OriginOf(s *rules.Session, item inbox.Item, isBranchNews bool) stops.Origin {
	origin := stops.OriginOf(item, isBranchNews, func(m inbox.Message) bool { return t.IsUsers(m, item.CreatedAt) })
	if origin == stops.Reminder {
		reminder, _ := inbox.ParseMessage(item.Queue, item.Payload)
		return t.sessions.Records.Task(s).OriginOfReminder(time.Unix(reminder.SentAt, 0).UnixMicro())
	}
	return origin
}

// MarkAsUsers must be called before the user sends a text from the page or a terminal. now is the inbox's time.
func (t Tracker) MarkAsUsers(text string, now time.Time) {
	if records := t.sessions.Records; records.Used() {
		records.MarkAsUsers(text, now.Unix())
		records.SetUserAt(time.Now().UnixMicro())
	}
}

// IsUsers reports whether the user has sent a message, which was stored at a Unix second.
func (t Tracker) IsUsers(message inbox.Message, sentAt int64) bool {
	return t.sessions.Records.IsUsers(message, sentAt)
}

// WasSentAfter reports whether one of the user's messages, which was stored at a Unix second of the inbox's clock,
// certainly followed a moment on this machine's clock.
func (t Tracker) WasSentAfter(message inbox.Message, sentAt int64, moment time.Time) bool {
	return t.sessions.Records.EarliestSendTime(message, sentAt).After(moment)
}

// Observed is an open session with the facts about its stop that its own files have.
type Observed struct {
	Session *rules.Session
	stops.Facts
	IsAtWork bool
	WorkedAt int64 // when it last worked, for anybody
}

// Observe returns the open sessions that a person attends.
func (t Tracker) Observe(now time.Time) (all []Observed) {
	records := t.sessions.Records
	userAt := records.UserAt()
	for _, s := range records.Sessions() {
		if s.Headless || s.Script || s.HooksRemoved || !t.sessions.Alive(s) {
			continue
		}
		isAtWork, subagentsAt := t.traces.Activity(s).IsAtWork(), screen.SubagentsWorkedAt(s)
		workedAt := max(s.WorkedAt, subagentsAt)
		task := records.Task(s).WithSubagentsUntil(subagentsAt)
		all = append(all, Observed{Session: s, IsAtWork: isAtWork, WorkedAt: workedAt, Facts: stops.Facts{
			Task: task, Now: now.UnixMicro(), UserAt: userAt,
			ActiveAt: task.RestsSince(workedAt), IsIdle: s.EndedByHook() && !isAtWork,
		}})
	}
	return all
}

// WaitsSince returns the Unix second since which a stopped agent has waited for its user. It did not wait while
// it was doing jobs (SEE-8.12).
func (t Tracker) WaitsSince(one Observed) int64 {
	return max(time.UnixMicro(one.EndedAt).Unix(), t.sessions.Records.Worker(one.Session).FinishedAt)
}
