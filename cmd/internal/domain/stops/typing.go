package stops

import "time"

const (
	// typingPause is how long a terminal must have had no input before its user counts as gone.
	typingPause = 20 * time.Second
	// MaxTypingDelay is the longest that typing delays a notification. Input does not prove that the user has
	// seen anything, because a change of focus is input too.
	MaxTypingDelay = 5 * time.Minute
)

// IsTyping reports whether the user is at a terminal that last had input at a time, which is zero if it is
// unknown (SEE-8.10).
func IsTyping(lastInput, now time.Time) bool { return now.Sub(lastInput).Abs() < typingPause }
