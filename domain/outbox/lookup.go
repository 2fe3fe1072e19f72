package outbox

import (
	"slices"
	"time"
)

// State describes what happened to a prompt, from the client's point of view.
type State string

// The values of State.
const (
	StateWaiting   State = "waiting"       // still in the outbox, in any status
	StateDelivered State = StatusDelivered // its receiver has it
	StateDismissed State = StatusDismissed // deleted from the outbox
	StateUnknown   State = "unknown"       // never accepted, or no longer remembered
)

// Fate is what the outbox knows about a client message id. Only State is set for an unknown id.
type Fate struct {
	State      State     `json:"state"`
	ID         string    `json:"id,omitempty"` // the entry's id
	AcceptedAt time.Time `json:"acceptedAt,omitzero"`
	EndedAt    time.Time `json:"endedAt,omitzero"` // when it was delivered or dismissed
	// Entry is nil unless the prompt is waiting. If its status is StatusError, it is waiting for a person.
	Entry *Entry `json:"entry,omitempty"`
}

// Fate returns what happened to the record's prompt (OUT-9.4). Unless Final is set, lane must hold the lane's entries,
// read from the same snapshot as the record.
func (d Dedupe) Fate(lane []Entry) Fate {
	fate := Fate{State: State(d.Final), ID: d.EntryID, AcceptedAt: d.AcceptedAt, EndedAt: d.EndedAt}
	if d.Final != "" {
		return fate
	}

	at := slices.IndexFunc(lane, func(e Entry) bool { return e.ID == d.EntryID })
	if at < 0 { // only damage separates a record from its entry
		return Fate{State: StateUnknown}
	}
	fate.State, fate.Entry = StateWaiting, &lane[at]
	return fate
}
