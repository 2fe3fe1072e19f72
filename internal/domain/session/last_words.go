package session

import (
	"time"

	"github.com/tundish-go/tundish/domain/inbox"
)

// MaxLastWordsBytes is how much of the end of an agent's last answer is kept.
const MaxLastWordsBytes = 600

// LastWords is the end of the answer with which an agent has ended its turn. It can hold secrets, so
// only the person may see it (SEE-6).
type LastWords struct {
	Text string // not escaped; empty if there are none
	At   time.Time
}

// IsSettledByPrompt reports whether a message to the user stops needing them once they have typed in the
// session. sentAt is in Unix seconds (SEE-7.4).
func (s *Session) IsSettledByPrompt(message inbox.Message, sentAt int64) bool {
	return message.From == s.Name && sentAt >= s.Began
}
