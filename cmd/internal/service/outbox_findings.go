package service

import (
	"fmt"
	"slices"

	"github.com/tundish-go/tundish/cmd/internal/domain/prompts"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// UndeliveredFindings reports the outbox's troubles that need the user. All workspaces with the same trouble
// share a finding (SEE-1.11).
func UndeliveredFindings(survey *prompts.Survey) (findings []Finding) {
	groups := survey.Groups()
	for len(groups) > 0 && groups[0].NeedsUser() {
		first := groups[0]
		var count, workspaces int64
		groups = slices.DeleteFunc(groups, func(g prompts.Group) bool {
			isAlike := g.State == first.State && g.Urgency == first.Urgency
			if isAlike {
				count, workspaces = count+g.Count, workspaces+1
			}
			if isAlike && g.State.IsGivenUp() && g.Example.Seq > first.Example.Seq {
				first = g
			}
			return isAlike
		})
		findings = append(findings, troubleFinding(survey, first, count, workspaces))
	}
	return findings
}

// troubleFinding describes a problem that affects count prompts or sessions, in first's workspace and others.
func troubleFinding(survey *prompts.Survey, first prompts.Group, count, workspaces int64) Finding {
	e := first.Example
	f := Finding{About: AboutOutbox, Command: []string{"outbox", "status"}, Trouble: first.State, Prompts: count}
	if first.Urgency != prompts.Stuck {
		f.Weight = Attention
	}
	place := e.WorkspaceID
	if workspaces > 1 {
		place += " and " + humanize.Count(workspaces-1, "other workspace")
	}
	subject := humanize.Count(count, "prompt") + " of the outbox for " + place

	switch first.State {
	case prompts.Failed:
		f.Text = subject + " could not be delivered"
	case prompts.MayHaveArrived, prompts.Unconfirmed:
		f.Text = subject + " may or may not have arrived"
	case prompts.LongTurn:
		f.Text = "an unfinished turn has held up " + subject + " for at least an hour; the agent may need an answer in opencode"
	case prompts.CallbackFailing:
		f.Text = "OnDelivered keeps failing for " + subject
	case prompts.Unreadable:
		f.Text = subject + " cannot be read"
	case prompts.Retrying:
		f.Text = fmt.Sprintf("the outbox's receiver for %s was unavailable %s", e.WorkspaceID, humanize.Count(int64(e.TransientFails), "time"))
		if workspaces > 1 {
			f.Text += ", and sends to " + humanize.Count(workspaces-1, "other workspace") + " fail too"
		}
	case prompts.WorkerLost:
		f.About, f.Text = AboutOverdue, "a worker died or stalled while it had "+subject
	case prompts.SessionFull:
		f.Text = "the outbox refuses new prompts for " + humanize.Count(count, "full session") + " of " + place
	case prompts.Parked:
		f.Text = "the outbox is paused for " + place + ", and holds back " + humanize.Count(count, "prompt") + " until outbox unpark"
	case prompts.ParkedInDoubt:
		f.Text = "prompts of " + humanize.Count(workspaces, "workspace") + " may have been sent before a failover or a restore"
		if isFailover := first.Urgency == prompts.Stuck; isFailover {
			f.About, f.Command = AboutFailover, []string{"outbox", "unpark", "--in-doubt"}
			f.Text += "; find them in the outbox's list, dismiss those that have arrived, which could otherwise arrive twice, and then release the rest"
		}
	default:
		f.About, f.Text = AboutOverdue, overdueText(survey, first, count)
		if first.State == prompts.NoWorker && first.Steps[0].Command != nil {
			f.Command, f.OtherCommand = first.Steps[0].Command, f.Command
		}
	}
	return f
}

func overdueText(survey *prompts.Survey, first prompts.Group, count int64) string {
	e, waited := first.Example, int64(survey.Now.Sub(first.DueSince).Seconds())
	text := fmt.Sprintf("a prompt of the outbox for %s in %s has been due for %s", e.SessionID, e.WorkspaceID, humanize.Span(waited))
	if count > 1 {
		text += ", and others wait too"
	}
	if survey.WorkerRuns() {
		return text + "; the worker may have no route for " + e.WorkspaceID
	}
	return text + "; no worker runs"
}

// OutboxSummary says how many prompts wait, how many agents they wait for, whether OnDelivered fails, and what is known
// of the workers.
func OutboxSummary(survey *prompts.Survey) string {
	text := humanize.Count(survey.Total, "prompt") + " undelivered."
	if survey.Total == 0 {
		text = "No prompts are waiting."
	}
	if survey.BusySessions > 0 {
		text += " In " + humanize.Count(survey.BusySessions, "session") + ", the next one waits until the agent has finished its turn."
	}
	if failed := len(survey.FailedHooks); failed > 0 {
		count := humanize.Count(int64(failed), "delivered prompt")
		if failed >= outbox.MaxFailedHooks {
			count = "at least " + count
		}
		text += " Apart from that, OnDelivered is failing for " + count + "."
	}
	return text + " " + workerSentence(survey)
}

// workerSentence says whether a worker runs. It can only judge by the last heartbeat, which a worker leaves behind when
// it is killed (OUT-22.12).
func workerSentence(survey *prompts.Survey) string {
	ago := survey.Now.Unix() - survey.WorkerAt.Unix()
	switch {
	case !survey.WorkerRuns() && survey.ExitedAt.After(survey.WorkerAt):
		return "No worker is running; the last one stopped " + humanize.Span(max(1, survey.Now.Unix()-survey.ExitedAt.Unix())) + " ago."
	case survey.WorkerAt.IsZero():
		return "No worker is running."
	case ago <= 0:
		return "A worker was seen just now."
	case survey.IsWorkerOnTime():
		return "A worker seems to be running; it was seen " + humanize.Span(ago) + " ago."
	case survey.WorkerRuns():
		return "The worker may have stopped; it was last seen " + humanize.Span(ago) + " ago."
	}
	return "No worker is running; one was last seen " + humanize.Span(ago) + " ago."
}

// GroupTitle names a group of troubled prompts, as in "billing: failed (3 prompts)".
func GroupTitle(g prompts.Group) string {
	unit := "prompt"
	switch g.State {
	case prompts.SessionFull:
		unit = "session"
	case prompts.CallbackFailing:
		unit = "delivered prompt"
	}

	count := humanize.Count(g.Count, unit)
	if g.Behind > 0 {
		count += fmt.Sprintf(", and %d more that may be held up", g.Behind) // only the worker may know the route's order
	}
	if g.HeldBack.Prompts > 0 {
		count += fmt.Sprintf(", and %d more held back", g.HeldBack.Prompts)
	}
	return fmt.Sprintf("%s: %s (%s)", g.Example.WorkspaceID, g.State.Word(), count)
}
