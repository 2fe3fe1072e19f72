package deliveropencode

import (
	"fmt"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/tundish-go/tundish/domain/outbox"
)

// These constants describe the server's ids: a prefix, the time in hexadecimal, and random
// characters.
const (
	messagePrefix = "msg_"
	partPrefix    = "prt_"
	sessionPrefix = "ses"

	timeDigits  = 12
	entryDigits = 14
	// idsPerMillisecond is how many ordered ids fit into one millisecond.
	idsPerMillisecond = 1 << 12
	// maxStepBack is how far the clock may go back while the ids keep increasing.
	maxStepBack = time.Minute
)

// sequence generates the time part of message ids, which decides their order. It is safe for
// concurrent use, and the zero value is ready.
type sequence struct {
	mu   sync.Mutex
	last uint64
}

// next returns a higher number than before, unless the clock went back by more than
// maxStepBack.
func (s *sequence) next(now time.Time) uint64 {
	n := uint64(max(0, now.UnixMilli())) * idsPerMillisecond
	s.mu.Lock()
	defer s.mu.Unlock()
	if n <= s.last && s.last-n <= uint64(maxStepBack.Milliseconds())*idsPerMillisecond {
		n = s.last + 1
	}
	s.last = n
	return n
}

// messageID builds the id of a message from a number of the sequence and the id of its entry. Like
// the server, it uses 48 bits of that number.
func messageID(n uint64, entryID string) string {
	return fmt.Sprintf("%s%0*x%s", messagePrefix, timeDigits, n&(1<<48-1), entrySuffix(entryID))
}

// entrySuffix returns the last entryDigits letters and digits of an entry's id, which are random.
// All message ids of the entry end with them.
func entrySuffix(entryID string) string {
	plain := strings.Map(func(r rune) rune {
		if r <= unicode.MaxASCII && (unicode.IsLetter(r) || unicode.IsDigit(r)) {
			return r
		}
		return -1
	}, entryID)
	if missing := entryDigits - len(plain); missing > 0 {
		plain = strings.Repeat("0", missing) + plain
	}
	return plain[len(plain)-entryDigits:]
}

// isMessageID reports whether an id has the prefix and the length that messageID gives.
func isMessageID(id string) bool {
	return strings.HasPrefix(id, messagePrefix) && len(id) == len(messagePrefix)+timeDigits+entryDigits
}

// partID returns the id of the part that has the text of a message.
func partID(messageID string) string {
	return partPrefix + strings.TrimPrefix(messageID, messagePrefix)
}

// existingMessageID returns the message id of the entry's last send if that attempt is still
// unresolved, because the next send must then reuse the id. Otherwise, as for a pending entry, it
// returns "".
func existingMessageID(entry outbox.Entry) string {
	if entry.Status != outbox.StatusPending && entry.Deliverer == Kind && isMessageID(entry.PeerID) {
		return entry.PeerID
	}
	return ""
}
