package host

import (
	"slices"
	"strconv"
	"strings"
)

// Inherited is a delivered message that was sent before the session began.
type Inherited struct {
	ID int64
	// IsOutOfOrder says that it got its id only after the session began, as a scheduled message may.
	// Messages with lower ids can then be newer.
	IsOutOfOrder bool
}

const (
	inheritedEnd    = " sent before this session began, and may be meant for an earlier one.\n"
	maxSubjectBytes = len(" Some messages up to #9223372036854775807 were")
)

// InheritedNoteBytes is the most bytes that WithInheritedNote adds.
const InheritedNoteBytes = maxSubjectBytes + len(inheritedEnd)

// WithInheritedNote appends a note to lead, the first line of delivered mail. The note says which
// messages were sent before the session began. Without messages, there is none (SES-12).
func WithInheritedNote(lead string, messages []Inherited) string {
	if len(messages) == 0 {
		return lead
	}
	return strings.TrimSuffix(lead, "\n") + inheritedSubject(messages) + inheritedEnd
}

// inheritedSubject returns the beginning of the note, in at most maxSubjectBytes.
func inheritedSubject(messages []Inherited) string {
	var numbers []string
	var highest int64
	for _, m := range messages {
		numbers = append(numbers, "#"+strconv.FormatInt(m.ID, 10))
		highest = max(highest, m.ID)
	}
	each, upToHighest := strings.Join(numbers, ", "), "up to #"+strconv.FormatInt(highest, 10)

	switch listed := " Messages " + each + " were"; {
	case !slices.ContainsFunc(messages, func(m Inherited) bool { return m.IsOutOfOrder }):
		return " Messages " + upToHighest + " were"
	case len(messages) == 1:
		return " Message " + each + " was"
	case len(listed) <= maxSubjectBytes:
		return listed
	}
	return " Some messages " + upToHighest + " were"
}
