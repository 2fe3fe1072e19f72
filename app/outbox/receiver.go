package outbox

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// receiverRecord returns the record that remembers to which receiver an entry's last send went.
//
// It is stored as a second dedupe record of the entry, under a client message id that no client can
// use. So it needs no column, and is deleted with the entry (decision 33). It holds
// only a hash of the receiver, whose address may contain a secret. Its AcceptedAt is long past, so
// that it expires as soon as the entry is gone.
func receiverRecord(e Entry, receiver string) outbox.Dedupe {
	hash := sha256.Sum256([]byte(e.ID + " " + receiver))
	return outbox.Dedupe{
		Lane: e.Lane(), ClientMessageID: "\treceiver " + e.ID, EntryID: e.ID,
		Digest: fmt.Sprintf("%d %x", e.AttemptNo, hash[:8]), AcceptedAt: time.Unix(0, 0),
	}
}

// receiverChanged reports whether the route's receiver has changed since the entry's last send,
// while the outcome of that send is still unresolved. It returns false if that attempt has no receiverRecord, as in an
// entry that a release before 1d0d1505 has stored (OUT-16.12).
func receiverChanged(w storage.LaneReader, route Route, e Entry) (bool, error) {
	if route.Receiver == "" || e.Status == StatusPending {
		return false, nil
	}
	current := receiverRecord(e, route.Receiver)
	last, ok, err := w.Dedupe(current.ClientMessageID)
	if err != nil {
		return false, err
	}
	sameAttempt := strings.HasPrefix(last.Digest, fmt.Sprintf("%d ", e.AttemptNo))
	return ok && sameAttempt && last.Digest != current.Digest, nil
}
