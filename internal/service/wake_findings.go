package service

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/domain/quote"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/internal/session"
)

// WakeFindings explains why unread mail has not woken the sessions of this machine, and lists the
// pauses (WAKE-9).
func WakeFindings(ctx context.Context, sessions *session.Registry, all app.Overview, now time.Time) (findings []Finding) {
	for _, held := range sessions.BlockedSessions(ctx, all, now) {
		findings = append(findings, explainBlocker(held, now))
	}
	for _, pause := range sessions.Pauses(now) {
		findings = append(findings, explainPause(pause, now))
	}
	return findings
}

// WakeFindings calls the function [WakeFindings] with an overview of the whole inbox. It reads
// nothing if no session has ever used this inbox.
func (s *Service) WakeFindings(ctx context.Context) ([]Finding, error) {
	if !s.Sessions.Records.Used() {
		return nil, nil
	}
	all, err := s.Inbox.FilteredOverview(ctx)
	return WakeFindings(ctx, s.Sessions, all, s.options.Now().Local()), err
}

// weightOf returns the weight of the finding for a blocker.
func weightOf(reason rules.Reason) Weight {
	switch {
	case slices.Contains([]rules.Reason{rules.GitFailed, rules.Dialog, rules.WaiterKilled, rules.NoticeFailed}, reason),
		slices.Contains([]rules.Reason{rules.LoginRefused, rules.NoCredit, rules.APIError}, reason):
		return Wrong
	case reason == rules.UsageLimit, reason == rules.RateLimit:
		return Attention
	}
	return Transient
}

// explainBlocker returns the finding for a session that mail does not wake.
func explainBlocker(h session.BlockedSession, now time.Time) Finding {
	if h.Reason == rules.FolderGone {
		return explainRemoval(h, now)
	}
	n := Finding{About: AboutWaking, Agent: h.Name, Command: []string{"agents"}, Weight: weightOf(h.Reason), Topic: string(h.Reason)}
	say := func(remedy, format string, args ...any) { n.Text, n.Remedy = fmt.Sprintf(format, args...), remedy }
	until, prompt := humanize.Clock(h.Until.Unix(), now), "type a prompt in "+terminalOf(h)
	switch h.Reason {
	case rules.Closed:
		say("start "+h.Host+" in "+h.NameFolder()+" or resume the conversation "+h.Conversation+", and type a prompt", "mail for %s waits, because its session is closed", h.Name)
	case rules.GitFailed:
		say("make git work in "+h.Folder+"; tundish tries again by itself", "%s gets no news of its branch, because git failed: %s", h.Name, h.Detail)
	case rules.OtherLeads:
		say("to get it here instead, "+prompt, "news does not wake %s, because %s has worked on that branch since", h.Name, h.Detail)
	case rules.AwaitsPoll:
		say("it comes by "+until+", unless the build has passed since", "an old failure waits for %s until tundish watch has checked it", h.Name)
	case rules.UsageLimit, rules.LoginRefused, rules.NoCredit, rules.APIError, rules.Dialog:
		explainStoppage(&n, h, until)
	case rules.AwaitsRepeat:
		say("it comes again at "+until+"; to try sooner, "+prompt, "mail for %s waits, because an error of its model's API has ended its turn", h.Name)
	case rules.Paused:
		say("it wakes at "+until+", or comes with the next prompt", "mail for %s waits, because its wake-ups are paused", h.Name)
	case rules.WakingOff:
		say(prompt+"; tundish init --wake lets mail wake it again", "mail for %s waits for its next prompt, because waking is off", h.Name)
	case rules.Busy:
		say("it gets the mail after its next tool call, or when the turn ends", "mail for %s waits, because it is busy", h.Name)
	case rules.WaiterKilled:
		say("to start another, "+prompt, "mail cannot wake %s, because its waiter was killed", h.Name)
	case rules.NoWaiter:
		say(prompt+"; tundish init --wake lets mail wake sessions", "mail for %s waits for its next prompt, because it has no waiter", h.Name)
	case rules.NotInOnly:
		say(prompt+", or name it in init --wake --only", "%s does not wake %s, because --only leaves it out", h.Detail, h.Name)
	case rules.NoticeFailed:
		say("check that "+h.Host+" is on the PATH of its hooks, or "+prompt, "mail cannot wake %s, because the notice failed: %s", h.Name, h.Detail)
	case rules.RateLimit:
		say("it can wake again at "+until+"; before that, "+prompt, "mail has woken %s %d times in an hour; further mail waits for its next turn", h.Name, inbox.MaxWakes)
	case rules.Batched:
		say("it wakes at "+until+"; init --wake --every sets the pause", "mail for %s waits, because it was woken a moment ago", h.Name)
	case rules.ScreenUnknown:
		say("wait a minute, or "+prompt, "mail for %s waits until it is known which conversation its terminal shows", h.Name)
	}
	return n
}

// terminalOf returns the words with which the user can find a session's terminal.
func terminalOf(h session.BlockedSession) string {
	return fmt.Sprintf("%s, in %s (process %d)", h.Host, h.Folder, h.Process)
}

// explainStoppage completes the finding for a session that a limit, a dialog or an error has
// stopped. It sets Key, so the user is notified. until is the formatted time at which a usage limit
// ends.
func explainStoppage(n *Finding, h session.BlockedSession, until string) {
	if h.Reason == rules.UsageLimit {
		n.Key = fmt.Sprint("limit ", h.Key, " ", h.Until.Unix())
		n.Text = fmt.Sprintf("%s has hit a usage limit: limited until %s", h.Name, until)
		n.Remedy = "mail waits until then; to try sooner, type a prompt in " + terminalOf(h)
		return
	}

	n.About, n.Command = AboutSession, []string{"doctor"}
	if h.Reason == rules.Dialog {
		n.Key = fmt.Sprint("dialog ", h.Key, " ", h.DialogAt)
		n.Text = fmt.Sprintf("%s waits at a dialog (%s), and reads no mail", h.Name, h.Detail)
		n.Remedy = "answer it in " + terminalOf(h)
		return
	}

	cause, remedy := explainFailure(h)
	n.Key = fmt.Sprint(h.Reason, " ", h.Key)
	n.Text = fmt.Sprintf("%s has stopped, because %s", h.Name, cause)
	n.Remedy = remedy + ", then type a prompt in " + terminalOf(h) + "; its mail comes with that"
}

// explainRemoval returns the finding for a session whose folder is gone, so that its mail will be
// removed. It needs attention during the last week before that.
func explainRemoval(h session.BlockedSession, now time.Time) Finding {
	mailbox, _ := inbox.Mailbox(h.Name) // a session's name has one
	day := h.Until.In(now.Location()).Format(time.DateOnly)
	n := Finding{
		About: AboutWaking, Agent: h.Name, Command: []string{"list", mailbox}, Weight: Transient,
		Text:   fmt.Sprintf("unread mail for %s will be removed on %s or soon after, because its folder %s is gone", h.Name, day, h.Folder),
		Remedy: "read it with tundish list " + mailbox + "; to keep it, bring the folder back",
	}
	if h.Until.Sub(now) <= rules.Week {
		n.Weight = Attention
	}
	return n
}

// explainFailure returns the words for the error that has stopped a session, and for what the user
// must do first.
func explainFailure(h session.BlockedSession) (cause, remedy string) {
	switch {
	case h.Reason == rules.LoginRefused && h.Host == "codex":
		return "its login has expired or was refused", "run codex login or renew its API key"
	case h.Reason == rules.LoginRefused:
		return "its login has expired or was refused", "log in with /login or renew its API key"
	case h.Reason == rules.NoCredit:
		return "it has hit a usage limit that names no reset", "add credit or raise the limit"
	case h.Detail == "" || h.Detail == "other" || h.Detail == "unknown":
		return "its model's API has failed", "read the error on its screen"
	}
	return "its model's API has failed (" + quote.Name(h.Detail) + ")", "read the error on its screen"
}

// explainPause returns the finding for a pause. A pause is intended, but easy to forget (WAKE-11).
func explainPause(p rules.Pause, now time.Time) Finding {
	n := Finding{About: AboutWaking, Agent: p.Agent, Command: strings.Fields("pause --lift " + p.Agent), Weight: Attention}
	n.Text, n.Remedy = PauseText(p, now), "to lift the pause, run tundish "+strings.Join(n.Command, " ")
	return n
}

// PauseText describes a pause. now is in the user's time zone.
func PauseText(p rules.Pause, now time.Time) string {
	return fmt.Sprintf("wake-ups of %s are paused until %s", cmp.Or(p.Agent, "all sessions"), humanize.Clock(p.Until.Unix(), now))
}
