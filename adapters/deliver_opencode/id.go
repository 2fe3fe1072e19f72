package deliveropencode

import (
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/tundish-go/tundish/domain/outbox"
)

// Forms of the server's ids.
const (
	messagePrefix = "msg_"
	partPrefix    = "prt_"
	sessionPrefix = "ses"

	timeDigits  = 12
	entryDigits = 14
	// idsPerMillisecond is how many ids of one millisecond can be sorted.
	idsPerMillisecond = 1 << 12
	// maxStepBack is how far the clock can go back while the ids still rise.
	maxStepBack = time.Minute
)

// sequence returns the part of the ids that decides their order. The zero value is
// ready.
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

// messageID returns the id of a message. Like the server, it uses 48 bits of the time.
func messageID(n uint64, entryID string) string {
	return fmt.Sprintf("%s%0*x%s", messagePrefix, timeDigits, n&(1<<48-1), entrySuffix(entryID))
}

// entrySuffix returns the end of an entry's id, which is random, in the characters of the
// server.
func entrySuffix(entryID string) string {
	plain := strings.Map(func(r rune) rune {
		if r >= '0' && r <= '9' || r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' {
			return r
		}
		return -1
	}, entryID)
	if missing := entryDigits - len(plain); missing > 0 {
		plain = strings.Repeat("0", missing) + plain
	}
	return plain[len(plain)-entryDigits:]
}

// isMessageID reports whether an id was made by messageID.
func isMessageID(id string) bool {
	return strings.HasPrefix(id, messagePrefix) && len(id) == len(messagePrefix)+timeDigits+entryDigits
}

// partID returns the id of the part that has the text of a message.
func partID(messageID string) string {
	return partPrefix + strings.TrimPrefix(messageID, messagePrefix)
}

// existingMessageID returns the id that the next send already has, or an empty string. Only a
// pending entry gets a new number and a new id.
func existingMessageID(entry outbox.Entry) string {
	if entry.Status != outbox.StatusPending && entry.Deliverer == Kind && isMessageID(entry.PeerID) {
		return entry.PeerID
	}
	return ""
}
