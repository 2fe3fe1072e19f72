package session

import (
	"cmp"
	"context"
	"io"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/domain/sessionjobs"
	"github.com/tundish-go/tundish/cmd/internal/domain/stops"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
	"github.com/tundish-go/tundish/cmd/internal/session/screen"
	"github.com/tundish-go/tundish/domain/forges"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Delivery is a call of a hook that pulls mail and prints it for the host.
type Delivery struct {
	Hook
	Event   host.Event
	Pull    app.Pull       // Deliver fills in the subscriber; MaxBytes limits the whole text, greeting included
	Plugin  bool           // the host's plugin runs the hook, so the user has not seen init's hint on testing it
	Servers forges.Servers // the setting watch.hosts
	Out     io.Writer
	Note    func(format string, args ...any) // prints a warning for the user

	NoLastWords bool // the setting last_words is false

	origin      stops.Origin  // of the mail that the hook has delivered
	jobNote     jobNote       // is printed after the greeting
	saved       receipts.Mail // with the verdicts of this hook
	due         receipts.Mail // the part of that which the hook should print
	hasRepeated bool          // it has printed some of that
}

// Deliver identifies the session of a hook, and prints its mail in the format of the hook's event.
// It then records the hook in the session's record (HOOK-1).
func (r *Registry) Deliver(ctx context.Context, in *app.Internal, d *Delivery) (pulled app.Pulled, err error) {
	d.complete(ctx, in, r.Home)
	event := d.event()

	s, err := r.Identify(ctx, &d.Hook)
	defer func() { r.warn(d, s, r.tendInHook(ctx, &d.Hook, s, event.TurnEnd)) }() // even if the session cannot be identified
	if err != nil {
		return pulled, err
	}
	if s.Script && event.TurnEnd {
		// If this fails, the next prompt counts as the script's first.
		_ = r.Records.WithLock(ctx, func(context.Context) error { return r.Records.MarkScriptTurn(s) })
	}
	if s.Name == "" {
		_, err = r.recordWork(ctx, &d.Hook, s, !event.TurnEnd)
		return pulled, err
	}
	if r.mayBeOffScreen(ctx, d, s) {
		return pulled, nil
	}

	r.refreshSession(ctx, in, d, s)
	turn := d.ForTurns()
	turn.EndsTurn, turn.NoLastWords, turn.NotifiedName = event.TurnEnd, d.NoLastWords, d.NotifiedName
	showsMail, turnErr := r.Turns.BeforeMail(ctx, in, turn, s)
	r.warn(d, s, turnErr)

	var result rules.HookResult
	d.jobNote = r.reviewJobs(ctx, in, d, s, sessionjobs.AtWork)
	r.takeReceipts(ctx, in, d, s)
	if showsMail {
		pulled, result, err = r.tell(ctx, in, d, s)
	}
	if showsMail && err == nil && d.endsOwnTurn() && !result.ContinuesTurn() {
		d.jobNote = r.reviewJobsAtTurnEnd(ctx, in, d, s)
		err = d.writeText("", "")
		result.Noted = d.jobNote.text() != "" && err == nil
	}
	if !result.Noted {
		d.jobNote = jobNote{}
	} else if !result.Delivered {
		r.saveJobNote(ctx, s, d.jobNote, d.printing(s))
	}
	r.afterTelling(ctx, s, d.jobNote.worker, max(turn.PromptOrigin(s), d.origin))

	before := *s
	s.RecordHook(time.Now(), event, result)
	r.Turns.AfterMail(turn, &before, s, d.origin)
	r.Records.Touch(s)
	return pulled, err
}

// complete adds what the host has not told the hook.
func (d *Delivery) complete(ctx context.Context, in *app.Internal, home string) {
	d.Inbox = func(_ context.Context, do func(*app.Internal) error) error { return do(in) }
	d.Input.Event = d.Event.Name
	if transcriptOf := d.Host.Sessions.Transcript; transcriptOf != nil {
		d.Input.Transcript = transcriptOf(home, d.Getenv, d.Input.Conversation)
	}
	if d.Host.Sessions.WakesByStderr { // such a host shows its user nothing of the mail
		d.Event.UserLine = wakingHeadline(ctx, in, d.Input.WakeMail)
	}
}

// tell prints a session's mail, after the greeting, the hint and the note about its jobs where those are due.
func (r *Registry) tell(ctx context.Context, in *app.Internal, d *Delivery, s *Record) (app.Pulled, rules.HookResult, error) {
	greeting := r.greeting(d, s)
	if greeting != "" {
		r.noteGreeting(ctx, s)
	}
	unwatched, hint := d.unwatchedHint(s)
	pulled, err := r.print(ctx, in, d, s, greeting+hint)
	if err == nil {
		r.forgetReturned(ctx, d, s)
	}
	if hint != "" && err == nil {
		_ = r.Edit(ctx, s, func(s *Record) error { s.ToldUnwatched = unwatched; return nil }) // on failure, it is told again
	}
	return pulled, rules.HookResult{
		Greeted:   greeting != "" && err == nil,
		Noted:     d.jobNote.text() != "" && err == nil,
		Delivered: pulled.Delivered > 0,
		Repeated:  d.hasRepeated,
	}, err
}

// event describes the hook's event for the rules.
func (d *Delivery) event() rules.HookEvent {
	return rules.HookEvent{SessionStart: d.isSessionStart(), UserTyped: d.Input.Typed, TurnEnd: d.Event.Continues}
}

// endsOwnTurn reports whether the hook runs at the end of the session's turn, and not of a subagent's.
func (d *Delivery) endsOwnTurn() bool { return d.Event.Continues && !d.Input.Subagent }

func (d *Delivery) isSessionStart() bool {
	return d.Event.Name != "" && d.Event.Name == d.Host.Sessions.StartEvent
}

// print writes the hook's output. A hook can print only once, so print chooses among a welcome
// notice, a bare greeting, repeated mail and new mail.
func (r *Registry) print(ctx context.Context, in *app.Internal, d *Delivery, s *Record, greeting string) (none app.Pulled, err error) {
	greeting += r.mentionUnconfirmed(ctx, in, d, s)
	notice := ""
	if d.isSessionStart() && d.Plugin {
		notice, err = welcome(ctx, in, d.Pull.Program, s)
	}
	switch {
	case err != nil:
		return none, err
	case notice != "":
		d.Event.UserLine = notice
		return none, d.writeText(greeting, "")
	case d.Event.Opens && d.Host.ModeOf(d.Getenv) == host.Attended:
		d.Note("nothing was pulled: mail wakes an interactive session that has just begun, or comes with the first prompt")
		return none, d.writeText(greeting, "")
	case len(d.due) > 0:
		return r.pullAfterRepeat(ctx, in, d, s, greeting)
	}
	return r.pull(ctx, in, d, s, greeting)
}

// writeText writes the output of a hook that has pulled no items.
func (d *Delivery) writeText(greeting, mail string) (err error) {
	if output := d.Event.Wrap(greeting + d.jobNote.text() + mail); len(output) > 0 {
		_, err = d.Out.Write(output)
	}
	return err
}

// mayBeOffScreen reports whether the user's terminal may have switched from the hook's conversation to
// another one, for example while a wake-up notice was on its way. The mail then stays unread, and the
// waiter sends another notice once it knows where. It checks only at the start of a turn, and not if the
// user has typed the turn's prompt (SES-7).
func (r *Registry) mayBeOffScreen(ctx context.Context, d *Delivery, s *Record) bool {
	if !d.mayRunOffScreen(s) || s.Working || d.provesOnScreen() {
		return false
	}
	return screen.Showing(ctx, r.Lookup, r.Records, d.Host, s) != s.Conversation
}

// mayRunOffScreen reports whether the host can run the session's conversation off the screen, so that
// its mail may have to be repeated in another conversation.
func (d *Delivery) mayRunOffScreen(s *Record) bool {
	return s.MayRunOffScreen(d.Host.Sessions.Detached)
}

// greeting returns the text that introduces tundish to the agent, or "" if none is due. It is due
// at the start of a conversation, or with the next prompt if the agent has missed it (SES-5).
func (r *Registry) greeting(d *Delivery, s *Record) string {
	if !s.NeedsGreeting(d.event(), d.Host.Sessions.StartEvent != "") || d.expectsOnlyMail(s) {
		return ""
	}
	isWatched := slices.Contains(s.Recipes, inbox.WatchQueue) && s.UnwatchedServer(d.Servers) == ""
	return d.Host.Greet(host.Greeting{Name: s.Name, Person: r.Person(), Program: d.Pull.Program, Watched: isWatched})
}

// unwatchedHint returns the line that tells the agent how its server would be watched, if that is due.
func (d *Delivery) unwatchedHint(s *Record) (server, hint string) {
	server = s.ServerToMention(d.event(), d.Servers)
	if !forges.IsValidServerName(server) || d.Input.Subagent || d.expectsOnlyMail(s) {
		return "", ""
	}
	return server, "tundish does not watch " + server + ", so its builds and reviews do not reach you. Your user can change that: " +
		forges.HowToWatch(d.Pull.Program, server) + ".\n"
}

// expectsOnlyMail reports whether a program of the user's runs the hook, and not the host.
func (d *Delivery) expectsOnlyMail(s *Record) bool {
	mayBeUsersProgram := !d.Auto && d.Host.ModeOf(d.Getenv) != host.Attended
	return mayBeUsersProgram && !process.OfHost(d.Host, s.Process).Is(d.Host)
}

// welcome returns a line that shows the user how to send mail to a new session. It returns "" if
// the session's name or role has had mail before (SETUP-10).
func welcome(ctx context.Context, in *app.Internal, program string, s *Record) (string, error) {
	if had, err := in.HadMail(ctx, s.Name, cmp.Or(s.Role, s.Name)); had || err != nil {
		return "", err
	}
	return "This session gets the mail of " + s.Name + ". To see it work, run in another terminal: " + program + " send " + s.Name + " hello", nil
}
