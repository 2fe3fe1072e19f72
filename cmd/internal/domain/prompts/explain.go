package prompts

import (
	"github.com/tundish-go/tundish/domain/outbox"
)

// Explain puts the diagnosis of a prompt into the sentences that scripts get from outbox show (ASK-7.1).
func (s *Survey) Explain(e outbox.Entry) string {
	state, _ := s.judge(e)
	switch state {
	case Delivered:
		return "Its receiver has accepted it."
	case Dismissed:
		return "It was deleted from the outbox, and is not sent any more."
	case AwaitsTurn:
		return "It waits until the session's agent has finished its turn."
	case LongTurn:
		return "It has waited at least an hour for the agent to finish its turn. " + longTurnAdvice(e)
	case Failed:
		return "It is not sent again until you run outbox retry. outbox dismiss deletes it."
	case MayHaveArrived:
		return "If its session has it, outbox dismiss deletes it. outbox retry --resend sends it again, so it may arrive twice."
	case Unreadable:
		return "Its record is damaged. outbox dismiss deletes it."
	case WorkerLost:
		return "Its worker has died or stalled. It waits for the next one" + s.howToStartWorker(e)
	case Parked, ParkedInDoubt:
		text := "Its workspace is paused, so it waits for outbox unpark."
		if s.HasParkedInDoubt(e.WorkspaceID) {
			text += " First dismiss the prompts that arrived before the restore or failover, or they may arrive twice."
		}
		return text
	}
	return s.explainWait(e)
}

// explainWait says what a prompt waits for that a worker can deliver without the user.
func (s *Survey) explainWait(e outbox.Entry) string {
	_, isLeased := s.Leases[e.Lane()]
	wait := s.waitBehind(e)
	text := "It waits for a worker" + s.howToStartWorker(e)
	switch {
	case e.Sending():
		return "A worker has begun to send it, and has stored no outcome yet."
	case wait.isCertain:
		return "It waits for the prompt " + wait.earlierID + "." + wait.explainBlocker()
	case isLeased && e.Status == outbox.StatusPending:
		return "It waits until the session's running send has ended."
	case wait.earlierID != "":
		return "It " + wait.describe(wait.earlierID) + "." + wait.explainBlocker()
	case e.Status == outbox.StatusVerifying:
		text = "A worker must find out whether its last send arrived."
	case e.NextAttemptAt.After(s.Now):
		text = "It waits for its next attempt."
	case s.WorkerRuns():
		text = "A worker has run lately, and has not taken it."
	}

	if !s.RouteOf(e.WorkspaceID).Exists && e.AttemptNo == 0 {
		text += " The configuration has no route for the workspace " + e.WorkspaceID + ", so only a worker with a route of its own sends it."
	}
	return text
}

// howToStartWorker ends a sentence whose last words name a worker.
func (s *Survey) howToStartWorker(e outbox.Entry) string {
	if s.mayHaveOwnWorker(e) {
		return "."
	}
	return ", which outbox run starts."
}
