package outbox

import (
	"crypto/sha256"
	"encoding/hex"
)

// hashReceiver returns the value of Entry.Receiver for a receiver's name. Databases hold these hashes, so with another
// formula each unresolved send would seem to have gone to another receiver.
func hashReceiver(entryID, receiver string) string {
	hash := sha256.Sum256([]byte(entryID + " " + receiver))
	return hex.EncodeToString(hash[:8])
}

// withReceiver returns an entry that remembers where it is being sent. An empty name changes nothing.
func (e Entry) withReceiver(receiver string) Entry {
	if receiver != "" {
		e.Receiver = hashReceiver(e.ID, receiver)
	}
	return e
}

// ReceiverChanged reports whether an entry's last send went to a receiver other than the given one. It returns false if
// the entry is pending, or if either receiver is unknown (OUT-16.12).
func ReceiverChanged(e Entry, receiver string) bool {
	areBothKnown := e.Receiver != "" && receiver != ""
	return e.Status != StatusPending && areBothKnown && e.Receiver != hashReceiver(e.ID, receiver)
}
