package session

import (
	"slices"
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
	// IsForUser says that the turn was part of the user's work, so that later turns keep Text.
	IsForUser bool
	Earlier   []string // such words of earlier turns, which the user has not answered; the oldest first
}

// Then returns the words after a further turn that the user has not begun. Nobody knows which of the words for
// the user hold a question, so the first and the latest of them stay (SEE-6.5).
func (w LastWords) Then(text string, isForUser bool) LastWords {
	switch {
	case text == "":
		return w
	case text == w.Text:
		w.IsForUser = w.IsForUser || isForUser
		return w
	case w.IsForUser:
		w.Earlier = append(slices.Clone(w.Earlier[:min(len(w.Earlier), 1)]), w.Text)
	}
	return LastWords{Text: text, IsForUser: isForUser, Earlier: w.Earlier}
}

// ForUser returns the latest words that have ended a turn of the user's work, or else Text.
func (w LastWords) ForUser() string {
	if w.IsForUser || len(w.Earlier) == 0 {
		return w.Text
	}
	return w.Earlier[len(w.Earlier)-1]
}

// IsSettledByPrompt reports whether a message to the user stops needing them once they have typed in the
// session. sentAt is in Unix seconds (SEE-7.4).
func (s *Session) IsSettledByPrompt(message inbox.Message, sentAt int64) bool {
	return message.From == s.Name && sentAt >= s.Began
}
