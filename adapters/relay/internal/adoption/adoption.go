// Package adoption decides what an inbox does about the rows that wait for another inbox in the
// application's database (LIB-8.5).
package adoption

import "slices"

// StallSeconds is how long a row may wait before every program that sees it warns.
const StallSeconds = 5 * 60

// Identity is what an inbox stores about itself. Unlike its path, it stays with the inbox through a
// move or a restore, and no other inbox has it.
type Identity struct {
	ID        string `json:"id"`
	FirstPath string `json:"first_path"` // for an inbox on a server, a hash of its address
	CreatedAt int64  `json:"created_at"` // Unix seconds
}

// Backlog describes the rows that wait for one inbox.
type Backlog struct {
	Name               string   // the rows' column inbox
	Owner              Identity // only FirstPath is known of an inbox that no release after 0.5.0 has opened
	OldestAt, NewestAt int64    // when the first and the last row were added, in Unix seconds
	// Trace changes with each sign of life: when the owner adds a row, moves one, or answers a newcomer.
	Trace string
}

// IsStalled reports whether the oldest row has waited for too long.
func (b Backlog) IsStalled(now int64) bool { return now-b.OldestAt >= StallSeconds }

// Action is what an inbox does about a backlog.
type Action int

// The values of Action.
const (
	Leave Action = iota // the rows belong to a neighbor, which has had no time to move them
	Warn                // leave the rows, and say so
	Adopt               // take the rows, because their inbox is lost
)

// Arrival is how an inbox has found the application's database when it first came there.
type Arrival struct {
	Trace string // of the other backlog; empty if there were no such rows
	// IsFirstDatabase says that the inbox had used no other database before. One that had is no replacement for
	// a lost inbox. It has probably been given a copy of somebody else's database.
	IsFirstDatabase bool
}

// Decide returns what self does about the rows under another name.
func Decide(self Identity, other Backlog, arrival Arrival, now int64) Action {
	isFormerName := other.Owner.ID == self.ID
	// A backup that 0.5.0 has made has no identity, so it gets a second one after a restore.
	isRestoredOwner := other.Owner.CreatedAt == self.CreatedAt
	isSuccessor := other.Owner.FirstPath == self.FirstPath && (other.NewestAt <= self.CreatedAt || isRestoredOwner)
	hasBeenSilent := other.Trace == arrival.Trace
	wasThereFirst := arrival.Trace != "" && other.OldestAt <= self.CreatedAt
	switch {
	case isFormerName, isSuccessor && hasBeenSilent && arrival.IsFirstDatabase:
		return Adopt
	case wasThereFirst, other.IsStalled(now):
		return Warn
	}
	return Leave
}

// FirstDatabase returns the id of the first database of an inbox that has not recorded it yet. current is the
// one that it uses now. moved are those from which it has moved rows, which it can have done under 0.6.0.
func FirstDatabase(current string, moved []string) string {
	if len(moved) == 0 || slices.Contains(moved, current) {
		return current
	}
	return moved[0]
}
