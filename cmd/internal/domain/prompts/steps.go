package prompts

import (
	"fmt"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// Step is a piece of advice.
type Step struct {
	Text    string   // whole sentences; it ends with a colon if a command follows
	Command []string // the arguments of a tundish command, or nil
}

func step(text string, words ...string) Step {
	return Step{text, append([]string{"outbox"}, words...)}
}

// withNames appends names to a command, so that none is read as a flag.
func (s Step) withNames(names ...string) Step {
	for _, name := range names {
		if strings.HasPrefix(name, "-") {
			s.Command = append(s.Command, "--")
			break
		}
	}
	s.Command = append(s.Command, names...)
	return s
}

// stepsFor returns what helps a prompt in a state. A step that can cause a second copy says so (OUT-22.3).
func (s *Survey) stepsFor(e outbox.Entry, state State) []Step {
	switch state {
	case Unreadable:
		return []Step{step("Its record is damaged, so it cannot be sent. To delete it:", "dismiss", e.ID)}
	case Failed:
		return failureSteps("the prompt", e.ID)
	case MayHaveArrived:
		return decisionSteps("the prompt", e)
	case Parked, ParkedInDoubt:
		return unparkSteps(e.WorkspaceID, state == ParkedInDoubt || s.HasParkedInDoubt(e.WorkspaceID))
	case WorkerLost:
		return []Step{s.takeoverStep(e)}
	case NoWorker:
		return []Step{s.workerStep(e, "No worker is running. Start one")}
	case NoRoute:
		return []Step{step("No configured route matches this workspace. If a service of yours has the route in its code, check that service. Otherwise, if the name is right, add a route under outbox.routes, and restart the worker:", "run")}
	case Overdue:
		return []Step{s.workerStep(e, "The worker has stopped, is too busy, or has no route for this workspace. Check its log, or start another")}
	case LongTurn:
		return []Step{{Text: "The turn has lasted at least an hour. " + longTurnAdvice(e)}}
	case Retrying:
		return s.retrySteps(e, fmt.Sprintf("Sending has failed %s. Check the receiver.", times(e.Attempts+e.TransientFails)))
	case Unconfirmed:
		return s.retrySteps(e, fmt.Sprintf("The worker has tried %s to confirm the last send. Check the receiver, and its verifier if it has one.", times(e.VerifyAttempts)))
	}
	return nil
}

func longTurnAdvice(e outbox.Entry) string {
	return "Open the session " + e.SessionID + " in opencode. If it asks a question or needs a permission, answer it. If it hangs, abort the turn."
}

// oldFailureSteps warns if retrying a group would also send prompts that their sessions may no longer want.
func (s *Survey) oldFailureSteps(g Group) []Step {
	const day, leastDays = 24 * time.Hour, 2
	days := int(s.Now.Sub(g.OldestAt) / day)
	if g.State != Failed || days < leastDays {
		return nil
	}
	text := fmt.Sprintf("The oldest prompt is %d days old. Before you retry, dismiss any that are out of date:", days)
	return []Step{step(text, "list").withNames(g.Example.WorkspaceID)}
}

func times(n int) string {
	if n == 1 {
		return "once"
	}
	return fmt.Sprintf("%d times", n)
}

// failureSteps is for one failed prompt, which the steps call by name.
func failureSteps(name, id string) []Step {
	return []Step{
		step("The worker has given up on "+name+". Fix the cause, and then run:", "retry", ShortID(id)),
		step("If it would only fail again, delete it instead:", "dismiss", ShortID(id)),
	}
}

// manyFailuresSteps is for several failed prompts of a workspace.
func manyFailuresSteps(workspace string) []Step {
	return []Step{
		step("The worker has given up. Fix the cause, and then run:", "retry", "--all").withNames(workspace),
		step("If some would only fail again, first delete those with outbox dismiss. To see their ids:", "list").withNames(workspace),
	}
}

// decisionSteps is for a prompt of which only a person can tell whether it has arrived. The steps call it by name.
func decisionSteps(name string, e outbox.Entry) []Step {
	id := ShortID(e.ID)
	steps := []Step{
		step("Look for "+name+" in the session "+e.SessionID+". If it is there:", "dismiss", id),
		step("If it is not, resend it. Should you have missed it, it arrives twice:", "retry", id, "--resend"),
	}
	if e.Reason != outbox.ReasonNoVerifier {
		steps = append(steps, step("Or let the worker check again:", "retry", id))
	}
	return steps
}

// unparkSteps warns if any prompt of the workspace is in doubt, because unpark releases them all.
func unparkSteps(workspace string, isInDoubt bool) []Step {
	if !isInDoubt {
		return []Step{step("To resume delivery:", "unpark", workspace)}
	}
	return []Step{
		step("Some prompts of this workspace may have been sent before a restore or a failover. Dismiss those that have arrived:", "list").withNames(workspace),
		step("Then resume. Unless the route can check them, any that you miss arrive twice:", "unpark", workspace),
	}
}

func (s *Survey) takeoverStep(e outbox.Entry) Step {
	if lease, isLeased := s.Leases[e.Lane()]; isLeased && s.hasSuccessor(lease) {
		return s.workerStep(e, fmt.Sprintf("A running worker should take over within %s. If none does, start one", s.Config.TakeoverDelay(lease).Round(time.Second)))
	}
	return s.workerStep(e, "The next worker checks whether it has arrived, or asks you. Start one")
}

func (s *Survey) retrySteps(e outbox.Entry, text string) []Step {
	if s.WorkerRuns() {
		return []Step{{Text: text + " The worker tries again by itself."}}
	}
	return []Step{s.workerStep(e, text+" Then start a worker")}
}

// workerStep ends a sentence with the command that starts a worker for a prompt. Without a configured
// route, only the user knows the receiver.
func (s *Survey) workerStep(e outbox.Entry, text string) Step {
	switch {
	case s.RouteOf(e.WorkspaceID).Exists:
		return step(text+":", "run")
	case s.mayHaveOwnWorker(e):
		return Step{Text: text + ". The configuration has no route for this workspace, so use the service or the command that normally sends its prompts."}
	}
	return step(text+", in your own service or with the workspace's RECEIVER, such as mail: for an agent, or a URL:", "run", "--deliver", "RECEIVER")
}

// mayHaveOwnWorker reports whether a prompt's route may be known only to its worker, as in a Go service. Any other
// worker would ignore that route's order and verifier (OUT-22.14).
func (s *Survey) mayHaveOwnWorker(e outbox.Entry) bool {
	hasWorked := s.HasSeenWorker() || e.AttemptNo > 0 || s.sessions[e.Lane()].wasTried
	return hasWorked && !s.RouteOf(e.WorkspaceID).Exists
}

// fullSessionSteps is for a session that refuses new prompts.
func fullSessionSteps(lane outbox.Lane) []Step {
	const text = "It has room again once a prompt is delivered or dismissed, or you raise outbox.cap. To see its prompts:"
	return []Step{step(text, "list").withNames(lane.Workspace, lane.Session)}
}

// lookupSteps leads to the prompts of a group on which the user must decide one by one.
func lookupSteps(g Group) []Step {
	switch {
	case g.State != MayHaveArrived:
		return nil
	case g.Count > 1:
		return []Step{step("Decide on one prompt at a time. To read the newest:", "show", ShortID(g.Example.ID))}
	}
	return []Step{step("To read the prompt:", "show", ShortID(g.Example.ID))}
}
