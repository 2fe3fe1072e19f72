package prompts

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/outbox"
)

func (s *Survey) causeOf(e outbox.Entry, state State) string {
	switch state {
	case Parked, ParkedInDoubt:
		return s.parkReason(e)
	case MayHaveArrived:
		if e.Reason != "" && e.LastError != "" {
			return e.Reason + ": " + plainError(e.LastError)
		}
	case WorkerLost:
		if lease, isLeased := s.Leases[e.Lane()]; isLeased {
			return fmt.Sprintf("the worker %s has died or stalled", lease.Owner)
		}
		return "its send was interrupted"
	case AwaitsTurn, LongTurn:
		return e.Reason
	case Delivered, Dismissed, Sending:
		return ""
	}
	if state.canWaitBehind() {
		if wait := s.waitBehind(e); wait.earlierID != "" {
			return wait.cause()
		}
	}
	if outbox.HasTurnMark(e) { // its Reason is only that it waits, which is not why it is in this state
		return plainError(e.LastError)
	}
	return cmp.Or(plainError(e.LastError), e.Reason)
}

// plainError removes the line breaks and colors of a program's output, which LastError holds as escapes.
func plainError(stored string) string {
	if !strings.Contains(stored, `\u00`) {
		return stored
	}
	text := strings.NewReplacer(`\u0009`, "\t", `\u000a`, "\n", `\u000d`, "\r", `\u001b`, "\x1b").Replace(stored)
	return strings.Join(strings.Fields(domain.StripANSI(text)), " ")
}

// ShortCause returns the cause for a summary. A long one loses its middle, because a stack trace has its
// message either first or last.
func (d Diagnosis) ShortCause() string {
	const bytesPerEnd, gap = 140, " … "
	if len(d.Cause) <= 2*bytesPerEnd+len(gap) {
		return d.Cause
	}
	return strings.ToValidUTF8(d.Cause[:bytesPerEnd]+gap+d.Cause[len(d.Cause)-bytesPerEnd:], "")
}
