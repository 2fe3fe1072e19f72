package prompts

import (
	"fmt"

	"github.com/tundish-go/tundish/domain/outbox"
)

// holder is what a survey keeps of the prompt that holds back its session, because its receiver was unavailable.
type holder struct {
	id         string
	seq        int64
	state      State
	hasWaiters bool
}

// HeldBack sums up the prompts that wait for those of a group (OUT-2.4).
type HeldBack struct {
	Prompts  int64
	Sessions int64

	// These describe the first of the sessions.
	SessionID string
	HolderID  string // the prompt that the others wait for
}

// noteOutage records whether a prompt holds back its session, or waits for one that does.
func (s *Survey) noteOutage(e outbox.Entry, state State) {
	lane := s.sessions[e.Lane()]
	if lane.holder == nil {
		if e.HoldsBack() {
			lane.holder = &holder{id: e.ID, seq: e.Seq, state: state}
			s.sessions[e.Lane()] = lane
		}
		return
	}

	group := s.groups[groupKey{e.WorkspaceID, lane.holder.state}]
	if group == nil || state != Queued {
		return
	}
	held := &group.HeldBack
	if held.Prompts == 0 {
		held.SessionID, held.HolderID = e.SessionID, lane.holder.id
	}
	held.Prompts++
	if !lane.holder.hasWaiters {
		lane.holder.hasWaiters = true
		held.Sessions++
	}
}

// heldBackSteps names the prompt that others wait for. For several sessions, it names one, and leads to the rest.
func heldBackSteps(g Group) []Step {
	held := g.HeldBack
	if held.Sessions == 0 {
		return nil
	}
	text := fmt.Sprintf("The later prompts of the session %s wait for the prompt %s.", held.SessionID, ShortID(held.HolderID))
	if held.Sessions == 1 {
		return []Step{{Text: text}}
	}
	text += fmt.Sprintf(" To see all %d sessions that are held back:", held.Sessions)
	return []Step{step(text, "list").withNames(g.Example.WorkspaceID)}
}
