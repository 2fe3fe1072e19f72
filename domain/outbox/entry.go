package outbox

import (
	"encoding/json"
	"fmt"
	"time"
)

// Lane is a session of a workspace. At most one entry of a lane is being sent or
// verified at any time. Lanes do not wait for each other.
type Lane struct{ Workspace, Session string }

// The states of an entry.
const (
	StatusPending    = "pending"    // waits for its send
	StatusDelivering = "delivering" // is being sent, or the receiver still decides about an earlier attempt
	StatusVerifying  = "verifying"  // its outcome is unknown and is being verified
	StatusError      = "error"      // stopped: a person or a sweep decides
	StatusParked     = "parked"     // held back by a person
)

// The states of a duplicate whose entry is gone.
const (
	StatusDelivered = "delivered"
	StatusDismissed = "dismissed"
)

// StatusUnreadable is the status in List of a row that cannot be read (OUT-12).
const StatusUnreadable = "unreadable"

// The reasons of an entry in error.
const (
	ReasonFailed       = "failed too often"
	ReasonRefused      = "refused for good"
	ReasonUnreachable  = "not reachable too often"
	ReasonUnverifiable = "unverifiable" // no verification gave a clear answer
	ReasonNoVerifier   = "no verifier"  // nothing can find out whether the last send arrived
)

// Entry is an accepted prompt. Times are UTC, cut to milliseconds. A zero time means
// none.
type Entry struct {
	ID              string          `json:"id"` // ob_ and a UUID of version 7
	WorkspaceID     string          `json:"workspaceID"`
	SessionID       string          `json:"sessionID"`
	ClientMessageID string          `json:"clientMessageID"` // from the client; empty for none
	UserID          string          `json:"userID"`
	Text            string          `json:"text"`
	Model           json.RawMessage `json:"model,omitempty"`
	AcceptedAt      time.Time       `json:"acceptedAt"`

	Status         string    `json:"status"`
	Reason         string    `json:"reason,omitempty"`    // why it is parked or in error
	LastError      string    `json:"lastError,omitempty"` // at most MaxErrorBytes, in one line
	Unknown        bool      `json:"unknown,omitempty"`   // nobody knows whether the last send arrived; a pending entry then comes from a backup
	Attempts       int       `json:"attempts"`            // failed sends since the last retry
	AttemptNo      int       `json:"attemptNo"`           // number of the last send; never falls
	FailedNo       int       `json:"failedNo,omitempty"`  // number of the last send that has certainly failed
	LastAttemptAt  time.Time `json:"lastAttemptAt,omitzero"`
	VerifyAttempts int       `json:"verifyAttempts,omitempty"`
	TransientFails int       `json:"transientFails,omitempty"`
	NextAttemptAt  time.Time `json:"nextAttemptAt,omitzero"` // not sent before; zero means now
	PriorSince     time.Time `json:"priorSince,omitzero"`    // since when the receiver has been deciding about an earlier attempt
	Deliverer      string    `json:"deliverer,omitempty"`    // kind of the deliverer of the last send
	PeerID         string    `json:"peerID,omitempty"`       // name of the last send at the receiver

	// ParkedFrom is the status to which a parked entry returns. It is StatusError if
	// the entry went to error while it was parked.
	ParkedFrom  string `json:"parkedFrom,omitempty"`
	ParkedError string `json:"parkedError,omitempty"`

	// These fields are computed for lists and never stored (OUT-9, OUT-2).
	BlockedByInFlight bool          `json:"blockedByInFlight,omitempty"`
	InFlightFor       time.Duration `json:"inFlightFor,omitempty"`
	StaleLease        bool          `json:"staleLease,omitempty"`      // the lease of its lane has ended, and no worker has taken the lane yet
	BlockedBy         string        `json:"blockedBy,omitempty"`       // id of the first entry, which blocks a strict lane
	WorkspaceParked   bool          `json:"workspaceParked,omitempty"` // the entry waits until its workspace is unparked

	// These fields are for stores. SendToken is set while a send runs: it is the token
	// of the send's lease. Version counts the changes of the row. Seq is the entry's
	// place in the order of acceptance.
	SendToken string `json:"-"`
	Version   int64  `json:"-"`
	Seq       int64  `json:"-"`
}

// Lane returns the entry's lane.
func (e Entry) Lane() Lane { return Lane{e.WorkspaceID, e.SessionID} }

// MarshalJSON writes times with exactly three digits after the second, so that they can
// be sorted as text.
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

// millisecondTime is a time that is written as RFC 3339 in UTC with milliseconds.
type millisecondTime time.Time

func (s millisecondTime) IsZero() bool { return time.Time(s).IsZero() }

func (s millisecondTime) MarshalJSON() ([]byte, error) {
	return time.Time(s).UTC().AppendFormat(nil, `"2006-01-02T15:04:05.000Z"`), nil
}

// Check returns what is wrong with an entry that a store has read, or nil (OUT-12).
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
	switch {
	case e.Attempts < 0 || e.VerifyAttempts < 0 || e.TransientFails < 0 || e.FailedNo < 0 || e.AttemptNo < e.FailedNo:
		return fmt.Errorf("impossible counts")
	case len(e.Model) > 0 && !json.Valid(e.Model):
		return fmt.Errorf("the model is not JSON")
	}
	return nil
}

// Readable returns the entry, or its readable parts if it is not valid (OUT-12).
func (e Entry) Readable() Entry {
	if err := e.Check(); err != nil {
		e.Status, e.LastError = StatusUnreadable, err.Error()
	}
	return e
}

// Stage returns the entry's status. For a parked entry, it is the status before that.
func (e Entry) Stage() string {
	if e.Status == StatusParked {
		return e.ParkedFrom
	}
	return e.Status
}

// Sending reports whether the row says that a send is running. The token of an
// unreadable entry does not count, because it would block the lane for ever.
func (e Entry) Sending() bool { return e.SendToken != "" && e.Status != StatusUnreadable }

// Interrupted reports whether the entry's send must be recovered if its lane has no
// lease. A parked entry waits for unpark instead.
func (e Entry) Interrupted() bool {
	return e.SendToken != "" && (e.Status == StatusDelivering || e.Status == StatusVerifying)
}

// Waits reports whether the entry waits for its time to be sent or verified. For all
// others, NextAttemptAt has no meaning.
func (e Entry) Waits() bool {
	switch e.Status {
	case StatusPending, StatusDelivering, StatusVerifying:
		return !e.Sending()
	}
	return false
}

// inDoubt reports whether somebody must find out if the last send arrived.
func (e Entry) inDoubt() bool {
	return e.Stage() == StatusVerifying || e.Unknown && e.Stage() != StatusError
}

// fromBackup reports whether the entry was pending in a restored backup. It may have been
// sent since.
func (e Entry) fromBackup() bool { return e.Unknown && e.Stage() == StatusPending }

// Due reports whether a waiting entry is due. If its time is further away than the
// longest delay, it was stored with a wrong clock, and the entry is due.
func (c Config) Due(e Entry, now time.Time) bool {
	return e.Waits() && (!e.NextAttemptAt.After(now) || e.NextAttemptAt.After(now.Add(c.LongestDelay())))
}
