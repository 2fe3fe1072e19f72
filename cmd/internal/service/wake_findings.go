package service

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/tundish-go/tundish/app"
	rules "github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/domain/sessionjobs"
	"github.com/tundish-go/tundish/cmd/internal/session"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/quote"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// WakeFindings explains why unread mail has not woken the sessions of this machine, and lists the
// background processes that fail, and the pauses (WAKE-9).
func WakeFindings(ctx context.Context, sessions *session.Registry, all app.Overview, now time.Time) (findings []Finding) {
	for _, blocked := range sessions.BlockedSessions(ctx, all, now) {
		findings = append(findings, explainBlocker(blocked, now))
	}
	findings = append(findings, explainTroubles(sessions, append(sessions.PollerTrouble(), sessions.NotifierTrouble()...))...)
	for _, pause := range sessions.Pauses(now) {
		findings = append(findings, explainPause(pause, now))
	}
	return findings
}

// WakeFindings calls the function [WakeFindings] with an overview of the whole inbox. It reads
// nothing if no session has ever used this inbox.
func (s *Service) WakeFindings(ctx context.Context) ([]Finding, error) {
	if !s.Sessions.IsUsed() {
		return nil, nil
	}
	all, err := s.Inbox.FilteredOverview(ctx)
	return WakeFindings(ctx, s.Sessions, all, s.options.Now().Local()), err
}

// weightOf returns the weight of the finding for a blocker.
func weightOf(reason rules.Reason) Weight {
	switch reason {
	case rules.GitFailed, rules.Dialog, rules.WaiterKilled, rules.NoticeFailed, rules.LoginRefused, rules.NoCredit, rules.APIError,
		rules.WaiterMissing, rules.WaiterStuck, rules.NoticeIgnored, rules.RecordDamaged, rules.JobsFailed:
		return Wrong
	case rules.UsageLimit, rules.RateLimit:
		return Attention
	}
	return Transient
}

// explainBlocker returns the finding for a session that mail does not wake.
func explainBlocker(s session.BlockedSession, now time.Time) Finding {
	if s.Reason == rules.FolderGone {
		return explainRemoval(s, now)
	}
	if s.HooksRemoved && s.Reason != rules.Dialog { // a dialog needs its answer all the same
		return explainRemovedHooks(s.Name, s.Host)
	}

	finding := Finding{
		About: AboutWaking, Agent: s.Name, Command: []string{"agents"}, Weight: weightOf(s.Reason), Topic: string(s.Reason),
		IsTooNewToNotify: s.Quiet && s.Reason == rules.Dialog,
	}
	say := func(remedy, format string, args ...any) {
		finding.Text, finding.Remedy = fmt.Sprintf(format, args...), remedy
	}
	until, prompt := humanize.Clock(s.Until.Unix(), now), "type a prompt in "+s.Terminal()

	switch s.Reason {
	case rules.Closed:
		say("start "+s.Host+" in "+s.NameFolder()+" or resume the conversation "+s.Conversation+", and type a prompt", "mail for %s waits, because its session is closed", s.Name)
	case rules.GitFailed:
		say("make git work in "+s.Folder+"; tundish tries again by itself", "%s gets no news of its branch, because git failed: %s", s.Name, s.Detail)
	case rules.OtherLeads:
		say("to get it here instead, "+prompt, "news does not wake %s, because %s has worked on that branch since", s.Name, s.Detail)
	case rules.AwaitsPoll:
		say("it comes by "+until+", unless the build has passed since", "an old failure waits for %s until tundish watch has checked it", s.Name)
	case rules.UsageLimit, rules.LoginRefused, rules.NoCredit, rules.APIError, rules.Dialog:
		explainStoppage(&finding, s, until)
	case rules.AwaitsRepeat, rules.AwaitsPrompt, rules.LeftBehind:
		explainRepeat(say, s, until, prompt)
	case rules.Paused:
		say("it wakes at "+until+", or comes with the next prompt", "mail for %s waits, because its wake-ups are paused", s.Name)
	case rules.WakingOff:
		say(prompt+"; tundish init --wake lets mail wake it again", "mail for %s waits for its next prompt, because waking is off", s.Name)
	case rules.Busy:
		say("it gets the mail after its next tool call, or when the turn ends", "mail for %s waits, because it is busy", s.Name)
	case rules.HoldsJobs, rules.JobsFailed:
		explainJobs(&finding, s, prompt)
	case rules.NotInOnly:
		say(prompt+", or add it to --only in the hook that runs tundish wake", "%s does not wake %s, because --only leaves it out", s.Detail, s.Name)
	case rules.RateLimit, rules.SourcesLimit, rules.Batched:
		explainPacing(say, s, until, prompt)
	case rules.ScreenUnknown:
		say("wait a minute, or "+prompt, "mail for %s waits until it is known which conversation its terminal shows", s.Name)
	default:
		explainWaiter(say, s, until, prompt)
	}
	return finding
}

// explainRepeat says why mail that was printed before waits. Its arguments are those of explainWaiter.
func explainRepeat(say func(remedy, format string, args ...any), s session.BlockedSession, until, prompt string) {
	switch s.Reason {
	case rules.AwaitsRepeat:
		say("it is woken again at "+until+"; to try sooner, "+prompt, "mail for %s waits, because an error of its model's API has ended its turn", s.Name)
	case rules.AwaitsPrompt:
		say(prompt, "mail for %s waits for its next prompt, because its turn has ended without it, as after Esc", s.Name)
	case rules.LeftBehind:
		say("it comes with the next conversation or run of "+s.Name, "mail for %s waits, because its conversation has ended before answering it", s.Name)
	}
}

// explainPacing says how earlier wake-ups hold back a session's mail. Its arguments are those of explainWaiter.
func explainPacing(say func(remedy, format string, args ...any), s session.BlockedSession, until, prompt string) {
	switch s.Reason {
	case rules.RateLimit:
		say("it can wake again at "+until+"; before that, "+prompt, "mail has woken %s %d times in an hour; further mail waits for its next turn", s.Name, inbox.MaxWakes)
	case rules.SourcesLimit:
		say("it wakes at "+until+", or comes with the next turn; other mail still wakes it",
			"mail from sources waits for %s, because it was woken at least %d times in an hour", s.Name, rules.MaxWakesForSources)
	case rules.Batched:
		say("it wakes at "+until+"; init --wake --every sets the pause", "mail for %s waits, because it was woken a moment ago", s.Name)
	}
}

// explainJobs completes the finding for a session that gets no further jobs.
func explainJobs(finding *Finding, s session.BlockedSession, prompt string) {
	if s.Reason == rules.HoldsJobs {
		finding.Text = fmt.Sprintf("%s gets no further job of %s, because it holds as many as it may", s.Name, s.Detail)
		finding.Remedy = "it gets the next after an ack or a nack"
		return
	}
	finding.About, finding.Command, finding.Key = AboutSession, []string{"log", s.Name}, "jobs "+s.Key
	finding.Text = fmt.Sprintf("%s has nacked or lost %d jobs in a row, and gets no more", s.Name, sessionjobs.MaxFailures)
	finding.Remedy = "to let it go on, " + prompt + ", or write to it"
}

// explainRemovedHooks returns the finding for a session to which not even a prompt brings mail (WAKE-9.3).
func explainRemovedHooks(name, host string) Finding {
	return Finding{
		About: AboutWaking, Agent: name, Command: []string{"agents"}, Weight: Transient,
		Text:   fmt.Sprintf("no mail reaches %s, because init has removed the hooks of %s", name, host),
		Remedy: "to connect it again, run tundish init " + host,
	}
}

// explainWaiter says why a session's waiter, or its notice, brings no mail. until is the formatted time at
// which the blocker ends, and prompt is the advice to type one.
func explainWaiter(say func(remedy, format string, args ...any), s session.BlockedSession, until, prompt string) {
	switch s.Reason {
	case rules.WaiterKilled:
		say("to start another, "+prompt, "mail cannot wake %s, because its waiter was killed%s", s.Name, afterColon(s.Detail))
	case rules.WaiterMissing:
		say("to start one, "+prompt+"; if that does not help, run tundish doctor", "mail cannot wake %s, because its waiter is missing%s", s.Name, afterColon(s.Detail))
	case rules.WaiterStuck:
		say("to start another, "+prompt, "mail cannot wake %s, because its waiter makes no progress%s", s.Name, afterColon(s.Detail))
	case rules.RecordDamaged:
		say(fmt.Sprintf("to restore it, type a prompt in %s (process %d)", s.Host, s.Process), "mail cannot wake %s, because its record is damaged", s.Name)
	case rules.NoticeSent:
		say("the notice is repeated at "+until+" if it has no effect", "mail for %s waits for the turn that a notice has asked for", s.Name)
	case rules.NoticeFailed:
		say("check that "+s.Host+" is on the PATH of its hooks, or "+prompt, "mail cannot wake %s, because the notice failed: %s", s.Name, s.Detail)
	case rules.NoticeIgnored:
		say(prompt+"; if that does not help, run tundish doctor", "mail does not reach %s, although it was sent %d notices", s.Name, rules.MaxNotices)
	case rules.NoWaiter:
		say(prompt+"; tundish init --wake lets mail wake sessions", "mail for %s waits for its next prompt, because it has no waiter", s.Name)
	}
}

// explainStoppage completes the finding for a session that a limit, a dialog or an error has
// stopped. It sets Key, so the user is notified. until is the formatted time at which a usage limit
// ends.
func explainStoppage(finding *Finding, s session.BlockedSession, until string) {
	if s.Reason == rules.UsageLimit {
		finding.Key = fmt.Sprint("limit ", s.Key, " ", s.Until.Unix())
		finding.Text = fmt.Sprintf("%s has hit a usage limit: limited until %s", s.Name, until)
		finding.Remedy = "mail waits until then; to try sooner, type a prompt in " + s.Terminal()
		return
	}

	finding.About, finding.Command = AboutSession, []string{"doctor"}
	if s.Reason == rules.Dialog {
		finding.Key = fmt.Sprint("dialog ", s.Key, " ", s.Dialog.AnnouncedAt)
		finding.Text = fmt.Sprintf("%s waits at a dialog (%s), and reads no mail", s.Name, s.Detail)
		if s.Dialog.OfSubagent {
			finding.Text = fmt.Sprintf("a subagent of %s waits at a dialog (%s)", s.Name, s.Detail)
		}
		if s.Command != "" {
			finding.Text += "; it wants to run " + quote.Phrase(humanize.OneLine(s.Command, maxGistBytes))
		}
		finding.Remedy = "answer it in " + s.Terminal()
		return
	}

	cause, remedy := explainFailure(s)
	finding.Key = fmt.Sprint(s.Reason, " ", s.Key)
	finding.Text = fmt.Sprintf("%s has stopped, because %s", s.Name, cause)
	finding.Remedy = remedy + ", then type a prompt in " + s.Terminal() + "; its mail comes with that"
}

// explainRemoval returns the finding for a session whose folder is deleted, and whose mail will
// therefore be removed. During the last week before the removal, its weight is Attention.
func explainRemoval(s session.BlockedSession, now time.Time) Finding {
	mailbox, _ := inbox.Mailbox(s.Name) // a session's name always has a mailbox
	day := s.Until.In(now.Location()).Format(time.DateOnly)
	finding := Finding{
		About: AboutWaking, Agent: s.Name, Command: []string{"list", mailbox}, Weight: Transient,
		Text:   fmt.Sprintf("unread mail for %s will be removed on %s or soon after, because its folder %s is gone", s.Name, day, s.Folder),
		Remedy: "read it with tundish list " + mailbox + "; to keep it, bring the folder back",
	}
	if s.Until.Sub(now) <= rules.Week {
		finding.Weight = Attention
	}
	return finding
}

// explainFailure returns the words for the error that has stopped a session, and for what the user
// must do first.
func explainFailure(s session.BlockedSession) (cause, remedy string) {
	switch {
	case s.Reason == rules.LoginRefused && s.Host == "codex":
		return "its login has expired or was refused", "run codex login or renew its API key"
	case s.Reason == rules.LoginRefused:
		return "its login has expired or was refused", "log in with /login or renew its API key"
	case s.Reason == rules.NoCredit:
		return "it has hit a usage limit that names no reset", "add credit or raise the limit"
	case s.Detail == "" || s.Detail == "other" || s.Detail == "unknown":
		return "its model's API has failed", "read the error on its screen"
	}
	return "its model's API has failed (" + quote.Name(s.Detail) + ")", "read the error on its screen"
}

// explainPause returns the finding for a pause. A pause is intended, but easy to forget (WAKE-11).
func explainPause(p rules.Pause, now time.Time) Finding {
	finding := Finding{About: AboutWaking, Agent: p.Agent, Command: strings.Fields("pause --lift " + p.Agent), Weight: Attention}
	finding.Text, finding.Remedy = PauseText(p, now), "to lift the pause, run tundish "+strings.Join(finding.Command, " ")
	return finding
}

// PauseText describes a pause. now is in the user's time zone.
func PauseText(p rules.Pause, now time.Time) string {
	return fmt.Sprintf("wake-ups of %s are paused until %s", cmp.Or(p.Agent, "all sessions"), humanize.Clock(p.Until.Unix(), now))
}
