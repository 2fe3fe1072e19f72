package outbox

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"time"
	"unicode/utf8"

	"github.com/tundish-go/tundish/domain"
)

// Size limits for a prompt's text and model (OUT-1).
const (
	MaxTextBytes  = 100 << 10
	MaxModelBytes = 16 << 10
)

// Acceptance is a client's request to add a prompt to the outbox.
type Acceptance struct {
	ID              string // the id for the new entry
	Lane            Lane
	UserID          string // may be empty
	ClientMessageID string // may be empty, in which case duplicates are not detected
	Text            string
	Model           json.RawMessage // may be empty
}

// Check returns an error with code Invalid if the prompt is not valid (OUT-1).
func (a Acceptance) Check() error {
	for _, label := range []struct {
		what, text string
		optional   bool
	}{
		{"workspace", a.Lane.Workspace, false}, {"session", a.Lane.Session, false},
		{"user", a.UserID, true}, {"client message id", a.ClientMessageID, true},
	} {
		if label.optional && label.text == "" {
			continue
		}
		if err := domain.CheckLabel(label.what, label.text); err != nil {
			return err
		}
	}

	switch {
	case a.Text == "":
		return domain.Invalidf("write at least one character", "the text is empty")
	case len(a.Text) > MaxTextBytes:
		return domain.Invalidf(fmt.Sprintf("shorten it to %d bytes", MaxTextBytes), "the text is %d bytes long", len(a.Text))
	case !utf8.ValidString(a.Text):
		return domain.CheckUTF8("the text", []byte(a.Text))
	case len(a.Model) > MaxModelBytes:
		return domain.Invalidf(fmt.Sprintf("shorten it to %d bytes", MaxModelBytes), "the model is %d bytes long", len(a.Model))
	case len(a.Model) > 0 && !(json.Valid(a.Model) && utf8.Valid(a.Model)):
		return domain.Invalidf("give one JSON value", "the model %q is not JSON", domain.Shorten(string(a.Model)))
	}
	return nil
}

// Digest returns a hash of the text and the model. It is used to check whether a duplicate has the same content as the
// original.
func (a Acceptance) Digest() string {
	h := sha256.New()
	var size [8]byte
	binary.BigEndian.PutUint64(size[:], uint64(len(a.Text)))
	h.Write(size[:])
	h.Write([]byte(a.Text))
	h.Write(compactJSON(a.Model))
	return hex.EncodeToString(h.Sum(nil))
}

// compactJSON removes the white space between JSON tokens. It returns nil for empty or invalid
// JSON.
func compactJSON(model json.RawMessage) []byte {
	var b bytes.Buffer
	if len(model) == 0 || json.Compact(&b, model) != nil {
		return nil
	}
	return b.Bytes()
}

// Dedupe records that a client message id has been used in a lane, so that a repeated Accept stores nothing. The record
// remains after its entry is deleted.
type Dedupe struct {
	Lane            Lane
	ClientMessageID string
	EntryID         string
	Digest          string    // hash of the accepted text and model
	AcceptedAt      time.Time // UTC, milliseconds
	Final           string    // StatusDelivered or StatusDismissed; empty while the entry exists
	EndedAt         time.Time // when the entry was delivered or dismissed; zero while it exists
}

// EndTime returns the value of [Dedupe.EndedAt] for an entry that is delivered or dismissed now. It is never before the
// acceptance time, so that setting the clock back does not shorten the lifetime of the dedupe record (OUT-1.6).
func (e Entry) EndTime(now time.Time) time.Time {
	if now.Before(e.AcceptedAt) {
		return e.AcceptedAt
	}
	return now
}

// Expired reports whether a dedupe record's id may be reused. This is the case once its entry is gone and at least
// DedupeTTL has passed since the entry was delivered or dismissed (OUT-1.6). A record without EndedAt counts from its
// acceptance.
func (c Config) Expired(d Dedupe, now time.Time) bool {
	keptSince := d.EndedAt
	if keptSince.Before(d.AcceptedAt) {
		keptSince = d.AcceptedAt
	}
	return d.Final != "" && !now.Before(keptSince.Add(c.DedupeTTL))
}

// Hold records that a workspace is parked. While it exists, nothing is sent to the workspace, and
// new entries are parked too.
type Hold struct {
	Reason string
	Since  time.Time // UTC, milliseconds
}

// Facts is the stored state on which [Config.Admit] bases its decision.
type Facts struct {
	Dedupe *Dedupe // the record of the client message id, or nil
	Status string  // the status of Dedupe's entry, while that exists
	Held   int     // the number of entries in the lane; unrelated to Hold
	Hold   *Hold   // nil unless the workspace is parked
}

// Duplicate is the error returned for a client message id that has already been accepted.
type Duplicate struct { //nolint:errname // the name is the contract of those who embed an outbox
	AcceptedID  string // id of the accepted entry
	State       string // the entry's status, or StatusDelivered or StatusDismissed
	BodyDiffers bool   // the text or the model is different
}

func (d *Duplicate) Error() string {
	text := "duplicate of " + d.AcceptedID + ", which is " + d.State
	if d.BodyDiffers {
		text += " and has another body"
	}
	return text
}

// Admit decides whether to accept a prompt that has passed Check, and returns the new entry. It returns a *Duplicate
// error if the client message id is already known. Otherwise it returns ErrCapped if the lane is full (OUT-1).
//
// c must come from [Config.Complete] or [DefaultConfig]. With a Cap of 0, even an empty lane is full.
func (c Config) Admit(a Acceptance, facts Facts, now time.Time) (Entry, error) {
	if d := facts.Dedupe; a.ClientMessageID != "" && d != nil && !c.Expired(*d, now) {
		state := d.Final
		if state == "" {
			state = facts.Status
		}
		return Entry{}, &Duplicate{AcceptedID: d.EntryID, State: state, BodyDiffers: d.Digest != a.Digest()}
	}
	if facts.Held >= c.Cap {
		return Entry{}, ErrCapped
	}

	entry := Entry{
		ID: a.ID, WorkspaceID: a.Lane.Workspace, SessionID: a.Lane.Session,
		ClientMessageID: a.ClientMessageID, UserID: a.UserID, Text: a.Text, Model: compactJSON(a.Model),
		AcceptedAt: now, Status: StatusPending,
	}
	if facts.Hold != nil {
		entry.Status, entry.ParkedFrom, entry.Reason = StatusParked, StatusPending, facts.Hold.Reason
	}
	return entry, nil
}
