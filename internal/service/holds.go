package service

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	rules "github.com/tundish-go/tundish/internal/domain/session"
	"github.com/tundish-go/tundish/internal/lib/humanize"
	"github.com/tundish-go/tundish/internal/session"
)

// Holds says why mail waits for the sessions of this machine (WAKE-9).
func Holds(ctx context.Context, sessions *session.Registry, all app.Overview, now time.Time) (needs []Need) {
	for _, held := range sessions.Holds(ctx, all, now) {
		needs = append(needs, explain(held, now))
	}
	return needs
}

// Holds is the function of that name for the whole inbox. It reads nothing if no session has used that.
func (s *Service) Holds(ctx context.Context) ([]Need, error) {
	if !s.Sessions.Records.Used() {
		return nil, nil
	}
	all, err := s.Inbox.FilteredOverview(ctx)
	return Holds(ctx, s.Sessions, all, s.o.Now().Local()), err
}

// weightOf says how much a reason matters.
func weightOf(reason rules.Reason) Weight {
	switch {
	case slices.Contains([]rules.Reason{rules.GitFailed, rules.Dialog, rules.WaiterKilled, rules.NoticeFailed}, reason):
		return Wrong
	case reason == rules.UsageLimit, reason == rules.RateLimit:
		return Attention
	}
	return Passing
}

// explain words a reason and its remedy.
func explain(h session.Held, now time.Time) Need {
	if h.Reason == rules.FolderGone {
		return explainRemoval(h, now)
	}
	n := Need{About: WakeNeed, Agent: h.Name, Do: []string{"agents"}, Weight: weightOf(h.Reason)}
	say := func(remedy, format string, args ...any) { n.Text, n.Remedy = fmt.Sprintf(format, args...), remedy }
	where := fmt.Sprintf("%s, in %s (process %d)", h.Host, h.Folder, h.Process)
	until, prompt := humanize.Clock(h.Until.Unix(), now), "type a prompt in "+where
	switch h.Reason {
	case rules.Closed:
		say("start "+h.Host+" in "+h.NameFolder()+" or resume the conversation "+h.Conversation+", and type a prompt", "mail for %s waits, because its session is closed", h.Name)
	case rules.GitFailed:
		say("make git work in "+h.Folder+"; tundish tries again by itself", "%s gets no news of its branch, because git failed: %s", h.Name, h.Detail)
	case rules.OtherLeads:
		say("to get it here instead, "+prompt, "news does not wake %s, because %s has worked on that branch since", h.Name, h.Detail)
	case rules.AwaitsPoll:
		say("it comes by "+until+", unless the build has passed since", "an old failure waits for %s until tundish watch has checked it", h.Name)
	case rules.UsageLimit:
		n.Key = fmt.Sprint("limit ", h.Key, " ", h.Until.Unix())
		say("mail waits until then; to try sooner, "+prompt, "%s has hit a usage limit: limited until %s", h.Name, until)
	case rules.Dialog:
		n.Key = fmt.Sprint("dialog ", h.Key, " ", h.Asked)
		n.About, n.Do = SessionNeed, []string{"doctor"}
		say("answer it in "+where, "%s waits at a dialog (%s), and reads no mail", h.Name, h.Detail)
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

// explainRemoval words the hold of a session whose folder is gone. It needs attention in its last week.
func explainRemoval(h session.Held, now time.Time) Need {
	mailbox, _ := inbox.Mailbox(h.Name) // a session's name has one
	day := h.Until.In(now.Location()).Format(time.DateOnly)
	n := Need{
		About: WakeNeed, Agent: h.Name, Do: []string{"list", mailbox}, Weight: Passing,
		Text:   fmt.Sprintf("unread mail for %s will be removed on %s or soon after, because its folder %s is gone", h.Name, day, h.Folder),
		Remedy: "read it with tundish list " + mailbox + "; to keep it, bring the folder back",
	}
	if h.Until.Sub(now) <= rules.Week {
		n.Weight = Attention
	}
	return n
}
