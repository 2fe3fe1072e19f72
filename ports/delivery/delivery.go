// Package delivery has the interfaces between the outbox and receivers: to send an
// entry, to verify whether it arrived, and to ask a ledger of attempts.
package delivery

import (
	"context"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// Deliverer sends entries to one kind of receiver. It is safe for concurrent use.
type Deliverer interface {
	// Kind names the kind of receiver, such as "http". It is stored with each send, so
	// that only a verifier of the same kind is asked about it.
	Kind() string
	// PeerID returns the name of an attempt at the receiver, if it must be stored
	// before the send, or an empty string. The entry has the number of the attempt and
	// the name of the last one. A send that repeats an open one keeps its name. After a
	// transient failure, the same number gets a name again.
	PeerID(entry outbox.Entry, now time.Time) string
	// Deliver sends an entry. It returns when the outcome is known or ctx has ended:
	// nil if the entry was delivered, or an error as Classify and outbox.OutcomeOf read
	// it. Ctx does not depend on the client that accepted the entry.
	Deliver(ctx context.Context, send Send) error
}

// Send is one send of an entry.
type Send struct {
	Entry outbox.Entry
	// Held returns nil while the send still owns its lane, or else outbox.ErrLeaseLost.
	// A deliverer calls it right before its first byte.
	Held func(ctx context.Context) error
	// Note stores a PeerID that was not known before the send, such as a process id. It
	// fails like Held.
	Note func(ctx context.Context, peerID string) error
}

// RunningReporter is a Deliverer whose sends can continue after the worker has died.
type RunningReporter interface {
	Deliverer
	// Running reports whether the last send of the entry still runs on this machine.
	// Until it ends, the outcome cannot be verified.
	Running(entry outbox.Entry) bool
}

// Verifier finds out whether a send arrived. It only reads, and is safe for concurrent
// use.
type Verifier interface {
	// Kind names the kind of deliverer whose sends it can verify. Empty means any.
	Kind() string
	// Verify looks for the last send of an entry. If it proves nothing, the error says
	// why. A pending entry comes from a restored backup, and any later send may have
	// delivered it.
	Verify(ctx context.Context, entry outbox.Entry) (outbox.Verdict, error)
}

// LedgerProbe asks the receiver's ledger about one attempt. It returns one of
// outbox.LedgerState…, empty if there is no record, or an error if the ledger cannot be
// asked. It only reads, and is safe for concurrent use.
type LedgerProbe func(ctx context.Context, workspaceID, sessionID, entryID string, attempt uint32) (state string, err error)
