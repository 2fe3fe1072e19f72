package prompts

import (
	"strings"

	"github.com/tundish-go/tundish/domain/outbox"
)

// wait names the earlier prompt of its session that holds a prompt back. The zero value means none.
type wait struct {
	earlierID string
	isCertain bool     // otherwise it depends on an order that only the worker knows
	givenUp   *givenUp // nil unless the worker has given up on the earlier prompt
}

// givenUp is what a survey keeps of a session's first prompt if the worker has left that to the user.
type givenUp struct {
	state  State // Failed or MayHaveArrived
	cause  string
	reason string // that of its entry
}

// canWaitBehind reports whether an earlier prompt may be what keeps a prompt in this state.
func (s State) canWaitBehind() bool {
	return s == Queued || s == NoWorker || s == NoRoute || s == Overdue
}

// waitBehind returns what holds a waiting prompt back (OUT-22.13). Without a configured route, the order may be strict,
// unless the prompt has already overtaken the first one.
func (s *Survey) waitBehind(e outbox.Entry) wait {
	lane := s.sessions[e.Lane()]
	if id := s.blockerOf(e); id != "" {
		found := wait{earlierID: id, isCertain: true}
		if id == lane.firstID {
			found.givenUp = lane.givenUp
		}
		return found
	}

	mayBeStrict := !s.RouteOf(e.WorkspaceID).Exists && e.AttemptNo == 0
	if mayBeStrict && lane.wasTried {
		return wait{earlierID: lane.firstID, givenUp: lane.givenUp}
	}
	return wait{}
}

// describe returns the predicate of a sentence about the waiting prompt. name is the whole or the short id of the
// earlier one.
func (w wait) describe(name string) string {
	if w.isCertain {
		return "waits for the earlier prompt " + name + " of its session"
	}
	return "waits for the earlier prompt " + name + " of its session, unless its worker lets it overtake"
}

// cause returns the wait as the cause of a diagnosis.
func (w wait) cause() string {
	text := "it " + w.describe(ShortID(w.earlierID))
	if w.givenUp == nil {
		return text
	}
	return text + ". " + w.givenUp.fate()
}

// fate returns what has become of the earlier prompt, as a sentence without its full stop.
func (g *givenUp) fate() string {
	text := "That prompt has failed"
	if g.state == MayHaveArrived {
		text = "That prompt may or may not have arrived"
	}
	if g.cause == "" {
		return text
	}
	return text + ": " + g.cause
}

// explainBlocker returns the sentences that follow the name of the earlier prompt in an explanation, if there are any.
func (w wait) explainBlocker() string {
	if w.givenUp == nil {
		return ""
	}
	return " " + strings.TrimSuffix(w.givenUp.fate(), ".") + ". To resolve that prompt, run outbox retry or outbox dismiss for it."
}

// BlockerSteps returns what resolves the given-up prompt behind which e waits, or nil if there is none (OUT-22.13).
func (s *Survey) BlockerSteps(e outbox.Entry) []Step {
	if state, _ := s.judge(e); !state.canWaitBehind() {
		return nil
	}

	wait := s.waitBehind(e)
	switch {
	case wait.givenUp == nil:
		return nil
	case wait.givenUp.state == Failed:
		return failureSteps("the earlier prompt", wait.earlierID)
	}
	return decisionSteps("the earlier prompt", outbox.Entry{ID: wait.earlierID, SessionID: e.SessionID, Reason: wait.givenUp.reason})
}
