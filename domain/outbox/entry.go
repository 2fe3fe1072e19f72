package outbox

import (
	"encoding/json"
	"fmt"
	"time"
)

// Lane identifies the queue of prompts for one session of a workspace. At most one entry of a lane
// is being sent or verified at any time. Lanes do not wait for each other.
type Lane struct{ Workspace, Session string }

// Entry statuses.
const (
	StatusPending    = "pending"    // waiting to be sent
	StatusDelivering = "delivering" // being sent, or an earlier attempt is still pending at the receiver
	StatusVerifying  = "verifying"  // the outcome of its last send is unknown, and is being verified
	StatusError      = "error"      // not retried until a person, a sweep or a check resumes it
	StatusParked     = "parked"     // its workspace is parked
)

// The final statuses. An entry is deleted when it reaches one of them, so they appear in its Dedupe record and in a
// Duplicate error.
const (
	StatusDelivered = "delivered"
	StatusDismissed = "dismissed"
)

// StatusUnreadable is the status shown for a damaged row in listings (OUT-12).
const StatusUnreadable = "unreadable"

// The values of Entry.Reason for an entry in error.
const (
	ReasonFailed       = "failed too often"
	ReasonRefused      = "refused for good"
	ReasonUnreachable  = "not reachable too often"
	ReasonUnverifiable = "unverifiable" // no verification gave a clear answer
	ReasonNoVerifier   = "no verifier"  // there is no way to check whether the last send arrived
)

// Entry is an accepted prompt with its delivery state. Times are in UTC and truncated to milliseconds. A zero time
// means that the field is not set.
type Entry struct {
	ID              string          `json:"id"` // ob_ followed by a version 7 UUID
	WorkspaceID     string          `json:"workspaceID"`
	SessionID       string          `json:"sessionID"`
	ClientMessageID string          `json:"clientMessageID"` // from the client; empty for none
	UserID          string          `json:"userID"`
	Text            string          `json:"text"`
	Model           json.RawMessage `json:"model,omitempty"`
	AcceptedAt      time.Time       `json:"acceptedAt"`

	Status string `json:"status"`
	Reason string `json:"reason,omitempty"` // why it is parked or in error; see also WithNotes
	// LastError is a single line of at most MaxErrorBytes. See also [Entry.WithNotes].
	LastError string `json:"lastError,omitempty"`
	// Unknown indicates that the last send may or may not have arrived. It is set on a pending entry only after a
	// restore or a failover.
	Unknown        bool      `json:"unknown,omitempty"`
	Attempts       int       `json:"attempts"`                 // failed sends since the last retry
	AttemptNo      int       `json:"attemptNo"`                // the number of the last send; never decreases
	FailedNo       int       `json:"failedNo,omitempty"`       // number of the last send that definitely failed
	LastAttemptAt  time.Time `json:"lastAttemptAt,omitzero"`   // when the last attempt began
	VerifyAttempts int       `json:"verifyAttempts,omitempty"` // inconclusive verifications of the last send
	TransientFails int       `json:"transientFails,omitempty"` // sends that found the receiver unavailable
	// NextAttemptAt is the earliest time at which the entry is sent, verified or checked. Zero means immediately.
	NextAttemptAt time.Time `json:"nextAttemptAt,omitzero"`
	PriorSince    time.Time `json:"priorSince,omitzero"` // when an earlier attempt became pending at the receiver
	Deliverer     string    `json:"deliverer,omitempty"` // the Kind of the last send's deliverer
	// PeerID identifies the last send at the receiver, for example by a message id or a process id.
	PeerID string `json:"peerID,omitempty"`

	// TurnWaitSince is when a worker first found the session's agent busy with the turn that this entry is waiting for.
	// While it is set, NextAttemptAt holds the last time a worker found the session busy, so the entry remains due
	// (OUT-23.3).
	TurnWaitSince time.Time `json:"-"`
	// SameTextSent indicates that another prompt with the same text was sent while this one was unresolved. In that
	// case, finding the text at the receiver does not prove that this prompt arrived (OUT-19.5).
	SameTextSent bool `json:"-"`
	// Receiver identifies where the last send went, and is empty if that is unknown. It is a hash, because an
	// address may contain a secret (OUT-16.12).
	Receiver string `json:"-"`

	// ParkedFrom is the status to which a parked entry returns when it is unparked. If a send was still running when
	// the entry was parked, its result can change this status, even to StatusError. ParkedError holds the value that
	// LastError had when the entry was parked.
	ParkedFrom  string `json:"parkedFrom,omitempty"`
	ParkedError string `json:"parkedError,omitempty"`

	// These fields are computed for listings and never stored (OUT-9, OUT-2).
	BlockedByInFlight bool          `json:"blockedByInFlight,omitempty"`
	InFlightFor       time.Duration `json:"inFlightFor,omitempty"`
	// StaleLease indicates that the lane's lease has expired and no worker has taken over.
	StaleLease bool `json:"staleLease,omitempty"`
	// BlockedBy is the id of the entry that this one is waiting for: the lane's first entry in strict order, an
	// earlier entry whose receiver was unavailable, or an identical prompt that must be verified first.
	BlockedBy       string `json:"blockedBy,omitempty"`
	WorkspaceParked bool   `json:"workspaceParked,omitempty"` // the entry waits until its workspace is unparked

	// These fields are for use by stores. SendToken holds the lease token while a send is running, and is empty
	// otherwise. Version counts the changes to the row. Seq is the entry's position in the order of acceptance.
	SendToken string `json:"-"`
	Version   int64  `json:"-"`
	Seq       int64  `json:"-"`
}

// Lane returns the entry's lane.
func (e Entry) Lane() Lane { return Lane{e.WorkspaceID, e.SessionID} }

// MarshalJSON writes times with exactly three fractional digits, so that they can be sorted as
// text.
func (e Entry) MarshalJSON() ([]byte, error) {
	type plain Entry // without this method
	return json.Marshal(struct {
		plain
		AcceptedAt    millisecondTime `json:"acceptedAt"`
		LastAttemptAt millisecondTime `json:"lastAttemptAt,omitzero"`
		NextAttemptAt millisecondTime `json:"nextAttemptAt,omitzero"`
		PriorSince    millisecondTime `json:"priorSince,omitzero"`
	}{plain(e), millisecondTime(e.AcceptedAt), millisecondTime(e.LastAttemptAt), millisecondTime(e.NextAttemptAt), millisecondTime(e.PriorSince)})
}

// millisecondTime is a time that is marshalled as RFC 3339, in UTC with milliseconds.
type millisecondTime time.Time

func (s millisecondTime) IsZero() bool { return time.Time(s).IsZero() }

func (s millisecondTime) MarshalJSON() ([]byte, error) {
	return time.Time(s).UTC().AppendFormat(nil, `"2006-01-02T15:04:05.000Z"`), nil
}

// Check returns an error if an entry read from a store is inconsistent (OUT-12).
func (e Entry) Check() error {
	switch e.Status {
	case StatusPending, StatusDelivering, StatusVerifying, StatusError, StatusParked:
	default:
		return fmt.Errorf("unknown status %q", e.Status)
	}
	if e.Status == StatusParked {
		switch e.ParkedFrom {
		case StatusPending, StatusDelivering, StatusVerifying, StatusError:
		default:
			return fmt.Errorf("parked from unknown status %q", e.ParkedFrom)
		}
	}

	hasNegativeCount := min(e.Attempts, e.VerifyAttempts, e.TransientFails, e.FailedNo) < 0
	switch {
	case hasNegativeCount || e.AttemptNo < e.FailedNo:
		return fmt.Errorf("impossible counts")
	case len(e.Model) > 0 && !json.Valid(e.Model):
		return fmt.Errorf("the model is not JSON")
	}
	return nil
}

// Readable returns a valid entry unchanged. An entry that fails Check is returned with
// StatusUnreadable, and with the problem in LastError (OUT-12).
func (e Entry) Readable() Entry {
	if err := e.Check(); err != nil {
		e.Status, e.LastError = StatusUnreadable, err.Error()
	}
	return e
}

// Stage returns the entry's status as if its workspace were not parked. This is ParkedFrom for a parked entry, and
// Status for any other.
func (e Entry) Stage() string {
	if e.Status == StatusParked {
		return e.ParkedFrom
	}
	return e.Status
}

// Sending reports whether the entry is marked as being sent, which means that it has a SendToken.
// It is always false for an unreadable entry, whose token would otherwise block the lane forever.
func (e Entry) Sending() bool { return e.SendToken != "" && e.Status != StatusUnreadable }

// Interrupted reports whether the entry has a send whose outcome is not stored yet. If the entry's lane also has no
// lease, the worker that started the send is gone, and the [Recovered] event must be applied. Interrupted returns false
// for a parked entry, which is recovered after it is unparked.
func (e Entry) Interrupted() bool {
	return e.SendToken != "" && (e.Status == StatusDelivering || e.Status == StatusVerifying)
}

// Waits reports whether the entry will be sent or verified once NextAttemptAt is reached. For an entry in error,
// NextAttemptAt is instead the time of its next check; see [Entry.AwaitsCheck].
func (e Entry) Waits() bool {
	switch e.Status {
	case StatusPending, StatusDelivering, StatusVerifying:
		return !e.Sending()
	}
	return false
}

// inDoubt reports whether the outcome of the last send is unknown, and the entry has not been given
// up.
func (e Entry) inDoubt() bool {
	return e.Stage() == StatusVerifying || e.Unknown && e.Stage() != StatusError
}

// fromBackup reports whether the entry was pending in a backup that has been restored, or on a
// standby that has been promoted. It may have been sent after that copy was made.
func (e Entry) fromBackup() bool { return e.Unknown && e.Stage() == StatusPending }

// Due reports whether the entry is waiting and its NextAttemptAt has been reached. An entry is also due if that time is
// more than LongestDelay in the future, because it must have been stored while the clock was wrong.
func (c Config) Due(e Entry, now time.Time) bool {
	if !e.Waits() {
		return false
	}
	timeHasCome := !e.NextAttemptAt.After(now)
	return timeHasCome || e.NextAttemptAt.After(now.Add(c.LongestDelay()))
}
