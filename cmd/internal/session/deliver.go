package session

import (
	"context"
	"io"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/domain/sessionjobs"
	"github.com/tundish-go/tundish/cmd/internal/domain/stops"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/session/screen"
	"github.com/tundish-go/tundish/cmd/internal/session/turns"
	"github.com/tundish-go/tundish/domain/forges"
)

// PullHook describes a call of a hook that pulls mail and prints it for the host.
type PullHook struct {
	Hook
	Event   host.Event
	Pull    app.Pull       // Deliver fills in the subscriber; MaxBytes limits the whole text, greeting included
	Plugin  bool           // the host's plugin runs the hook, so the user has not seen init's hint on testing it
	Servers forges.Servers // the setting watch.hosts
	Out     io.Writer
	Note    func(format string, args ...any) // prints a warning for the user

	NoLastWords bool // the setting last_words is false
}

// Deliver identifies the session of a hook, and prints its mail in the format of the hook's event.
// It then records the hook in the session's record (HOOK-1).
func (r *Registry) Deliver(ctx context.Context, in *app.Internal, hook PullHook) (app.Pulled, error) {
	call := &hookCall{PullHook: hook, registry: r, inbox: in}
	err := call.run(ctx)
	if AwaitsMigration(err) {
		err = call.postponeMail(ctx, err)
	}
	return call.pulled, err
}

// hookCall is one run of a PullHook. Its method run lists the steps.
type hookCall struct {
	PullHook
	registry *Registry
	inbox    *app.Internal

	// The steps before the output set these.
	session *Record
	turn    turns.Hook
	jobNote jobNote       // is printed after the greeting
	saved   receipts.Mail // the mail of earlier outputs, with the verdicts of this hook
	due     receipts.Mail // the part of that which the hook must print itself, because no pull will

	// These describe the output.
	pulled app.Pulled
	result rules.HookResult
	origin stops.Origin // of the delivered mail
}

// run takes the steps of a hook in order.
func (c *hookCall) run(ctx context.Context) error {
	c.completeInput(ctx)
	defer c.tendBackground(ctx) // even if the session cannot be identified

	if err := c.identify(ctx); err != nil {
		return err
	}
	if c.session.Name == "" { // it gets no mail, but it may push
		_, err := c.registry.recordWork(ctx, &c.Hook, c.session, !c.Event.Continues)
		return err
	}
	if c.mayBeOffScreen(ctx) {
		return nil
	}

	c.refreshSession(ctx)
	showsMail := c.trackTurn(ctx)
	c.jobNote = c.reviewJobs(ctx, sessionjobs.AtWork)
	c.takeReceipts(ctx)

	var err error
	if showsMail {
		err = c.tell(ctx)
	}
	if showsMail && err == nil && c.comesToRest() {
		err = c.remindOfOpenWork(ctx)
	}

	c.record(ctx) // also after an error, because the hook has run
	return err
}

// completeInput adds what the host has not told the hook.
func (c *hookCall) completeInput(ctx context.Context) {
	c.Inbox = func(_ context.Context, do func(*app.Internal) error) error { return do(c.inbox) }
	c.Input.Event = c.Event.Name
	if transcriptOf := c.Host.Sessions.Transcript; transcriptOf != nil {
		c.Input.Transcript = transcriptOf(c.registry.Home, c.Getenv, c.Input.Conversation)
	}
	if c.Host.Sessions.WakesByStderr { // such a host shows its user nothing of the mail
		c.Event.UserLine = wakingHeadline(ctx, c.inbox, c.Input.WakeMail)
	}
}

// identify finds or registers the hook's session, and notes the end of a script's turn.
func (c *hookCall) identify(ctx context.Context) (err error) {
	if c.session, err = c.registry.Identify(ctx, &c.Hook); err != nil {
		return err
	}
	if store := c.registry.Records; c.session.Script && c.Event.Continues {
		// If this fails, the next prompt counts as the script's first.
		_ = store.WithLock(ctx, func(context.Context) error { return store.MarkScriptTurn(c.session) })
	}
	return nil
}

// mayBeOffScreen reports whether the user's terminal may have switched from the hook's conversation to
// another one, for example while a wake-up notice was on its way. The mail then stays unread, and the
// waiter sends another notice once it knows where. It checks only at the start of a turn, and not if the
// user has typed the turn's prompt (SES-7).
func (c *hookCall) mayBeOffScreen(ctx context.Context) bool {
	r, s := c.registry, c.session
	if !c.mayRunOffScreen() || s.Working || c.provesOnScreen() {
		return false
	}
	return screen.Showing(ctx, r.Lookup, r.Records, c.Host, s) != s.Conversation
}

// trackTurn records what the event says about the agent's turn, and reports whether the agent would see mail now.
func (c *hookCall) trackTurn(ctx context.Context) (showsMail bool) {
	c.turn = c.ForTurns()
	c.turn.EndsTurn = c.Event.Continues
	c.turn.NoLastWords = c.NoLastWords
	c.turn.NotifiedName = c.NotifiedName

	showsMail, err := c.registry.Turns.BeforeMail(ctx, c.inbox, c.turn, c.session)
	c.warn(err)
	return showsMail
}

// takeReceipts finds out what has become of the mail of earlier outputs. What was lost goes back to the inbox, so the
// pull of this very hook can deliver it again. What the inbox cannot take back becomes c.due.
func (c *hookCall) takeReceipts(ctx context.Context) {
	r, s := c.registry, c.session
	if !savesMail(s) || c.Input.Subagent {
		return
	}
	m := c.moment()
	if m.Occasion == receipts.InTurn && (c.Host.Sessions.RollsBackTurns || !r.Records.HasOpenMail(s)) {
		return // nearly all hooks end here
	}
	if len(r.Records.SavedMail(s)) == 0 {
		return
	}

	c.saved = r.settle(ctx, c.inbox, s, m)
	c.due = r.stillDue(ctx, c.inbox, &c.Hook, s, c.saved.Due())
	if c.Event.Continues && (!c.due.Wakes(nil) || c.isPaused()) {
		c.due = nil
	}
}

// tell prints the session's mail, after the greeting, the hint and the note about its jobs where those are due.
func (c *hookCall) tell(ctx context.Context) error {
	r, s := c.registry, c.session
	greeting := c.greeting()
	if greeting != "" {
		r.noteGreeting(ctx, s)
	}
	unwatched, hint := c.unwatchedHint()

	if err := c.print(ctx, greeting+hint); err != nil {
		return err
	}

	c.result.Greeted = greeting != ""
	c.result.Noted = c.jobNote.text() != ""
	c.forgetReturned(ctx)
	if hint != "" {
		_ = r.Edit(ctx, s, func(s *Record) error { s.ToldUnwatched = unwatched; return nil }) // on failure, it is told again
	}
	return nil
}

// comesToRest reports whether the session's own turn ends with this hook, since nothing that was printed continues it.
func (c *hookCall) comesToRest() bool {
	return c.Event.Continues && !c.Input.Subagent && !c.result.ContinuesTurn()
}

// remindOfOpenWork tells an agent that is about to rest of the jobs and questions that it has left open.
func (c *hookCall) remindOfOpenWork(ctx context.Context) error {
	c.jobNote = c.reviewJobsAtTurnEnd(ctx)
	err := c.writeText("", "")
	c.result.Noted = c.jobNote.text() != "" && err == nil
	return err
}

// record stores what the agent has been told, and the session's state after the hook.
func (c *hookCall) record(ctx context.Context) {
	r, s := c.registry, c.session
	var told sessionjobs.Worker
	if c.result.Noted {
		told = c.jobNote.worker
	}
	if c.result.Noted && !c.result.Delivered { // otherwise the note was saved with the mail
		r.saveJobNote(ctx, s, c.jobNote, c.printing())
	}
	r.afterTelling(ctx, s, told, max(c.turn.PromptOrigin(s), c.origin))

	before := *s
	s.RecordHook(time.Now(), c.event(), c.result)
	r.Turns.AfterMail(c.turn, &before, s, c.origin)
	r.Records.Touch(s)
}

// tendBackground starts the background processes that the session lacks.
func (c *hookCall) tendBackground(ctx context.Context) {
	c.warn(c.registry.tendInHook(ctx, &c.Hook, c.session, c.Event.Continues))
}

// warn shows and records an error after which the hook goes on. It does nothing for nil, nor for an error
// that is left to postponeMail.
func (c *hookCall) warn(err error) {
	if err != nil && !AwaitsMigration(err) {
		c.Note("%v", err)
		c.registry.Records.RecordEvent(errorEvent(c.session.Name, "hook", err))
	}
}

// event describes the hook's event for the rules.
func (c *hookCall) event() rules.HookEvent {
	return rules.HookEvent{SessionStart: c.isSessionStart(), UserTyped: c.Input.Typed, TurnEnd: c.Event.Continues}
}

func (c *hookCall) isSessionStart() bool {
	return c.Event.Name != "" && c.Event.Name == c.Host.Sessions.StartEvent
}

// isPaused reports whether a pause keeps mail from continuing the session's turn.
func (c *hookCall) isPaused() bool { return !c.registry.pausedUntil(c.session, time.Now()).IsZero() }

// mayRunOffScreen reports whether the host can run the session's conversation off the screen, so that
// its mail may have to be repeated in another conversation.
func (c *hookCall) mayRunOffScreen() bool { return c.session.MayRunOffScreen(c.Host.Sessions.Detached) }
