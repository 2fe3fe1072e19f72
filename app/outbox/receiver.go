package outbox

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// receiverRecord returns the record that says where the last send of an entry went. It is
// a second dedupe record of the entry, with an id that no client can give, so earlier
// releases never read it but delete it with the entry (decision 33). It has a hash, because
// an address may contain a secret. Its time lets it be forgotten as soon as the entry is gone.
func receiverRecord(e Entry, receiver string) outbox.Dedupe {
	hash := sha256.Sum256([]byte(e.ID + " " + receiver))
	return outbox.Dedupe{
		Lane: e.Lane(), ClientMessageID: "\treceiver " + e.ID, EntryID: e.ID,
		Digest: fmt.Sprintf("%d %x", e.AttemptNo, hash[:8]), AcceptedAt: time.Unix(0, 0),
	}
}

// receiverChanged reports whether the entry's last send is still open, and went to another receiver
// than the route's. That is not known of a send by an earlier release, which leaves no
// record, or that of a lower attempt (OUT-16.12).
func receiverChanged(w storage.LaneReader, route Route, e Entry) (bool, error) {
	if route.Receiver == "" || e.Status == StatusPending {
		return false, nil
	}
	current := receiverRecord(e, route.Receiver)
	last, ok, err := w.Dedupe(current.ClientMessageID)
	sameAttempt := strings.HasPrefix(last.Digest, fmt.Sprintf("%d ", e.AttemptNo))
	return ok && sameAttempt && last.Digest != current.Digest, err
}
