package inbox

import (
	"crypto/sha256"
	"fmt"

	"github.com/tundish-go/tundish/domain"
)

// DedupeTTL is how long, in seconds, a publisher-supplied dedupe id is remembered (PUB-3).
const DedupeTTL = 24 * 3600

// DedupeMargin is how many seconds before it is due a message with a delay frees its dedupe id. Without that margin, a
// job published once a week with a one-week delay would be treated as a duplicate of the previous one whenever its
// script started a little early. A message with a fixed time keeps its id until it is due (TIME-5.2).
const DedupeMargin = 60

// Holds reports whether the record is still in effect at now, so that a publish with the same id is a duplicate. A
// record from far in the future was written with an incorrect clock and is ignored (STO-7).
//
// The PostgreSQL function tundish_publish duplicates this rule, so change both together.
func (d Dedupe) Holds(now int64) bool {
	return now-d.At < DedupeTTL && d.At-now < DedupeTTL
}

// MayDependOnMessage reports whether [Dedupe.HoldsFor] can differ from [Dedupe.Holds] at now. If not, the caller need not
// read the record's scheduled message.
func (d Dedupe) MayDependOnMessage(now int64) bool {
	return d.Scheduled != 0 && !(d.Holds(now) && d.Holds(now+DedupeMargin))
}

// HoldsFor is like [Dedupe.Holds], but the record also stays in effect while its scheduled message s is waiting, no
// matter how old the record is. repeatHasDelay says whether the publish that repeats the id has a delay (TIME-5.2).
//
// An overtaken message no longer shows whether it had a delay, so it is assumed to be like its repetition.
//
// The PostgreSQL function tundish_publish duplicates this rule, so change both together.
func (d Dedupe) HoldsFor(s Scheduled, repeatHasDelay bool, now int64) bool {
	if !d.isOf(s) {
		return d.Holds(now)
	}
	waitsForADayOrMore := d.At <= s.At-DedupeTTL
	if s.IsOvertaken() && repeatHasDelay && waitsForADayOrMore {
		return now < s.At-DedupeMargin
	}
	return d.Holds(now) || now < s.LastDedupePeriod()+DedupeTTL
}

// LastDedupePeriod returns the Unix second at which the final [DedupeTTL] period of the message's dedupe id begins.
//
// PostgreSQL's ForgetDedupes and tundish_publish duplicate this rule, so change them together.
func (s Scheduled) LastDedupePeriod() int64 {
	if s.Delayed && !s.IsOvertaken() {
		return s.At - DedupeMargin - DedupeTTL
	}
	return s.At - DedupeTTL
}

// ExtendedFor returns the record with At adjusted so that it stays in effect only for as long as its scheduled message
// s is waiting. If s is any other message, the record is returned unchanged.
//
// A record is stored in this form only after its first day is over. Until then it keeps its publish time, so that it
// lasts the full day even if the message is released or canceled sooner (TIME-5.1).
func (d Dedupe) ExtendedFor(s Scheduled) Dedupe {
	if d.isOf(s) {
		d.At = s.LastDedupePeriod()
	}
	return d
}

// isOf reports whether s is the scheduled message that the record names. The number alone is not enough: after an
// import, the record of a cancelled message can have the number of a new one.
func (d Dedupe) isOf(s Scheduled) bool {
	return d.Scheduled == s.Number && d.Queue == s.Queue && d.ID == s.Dedupe
}

// CheckDedupe returns an error if id is not a valid --dedupe id.
func CheckDedupe(id string) error { return domain.CheckLabel("dedupe id", id) }

// BatchDedupe returns the dedupe id to record for a batch of messages that share one publisher-supplied id. size is the
// number of messages in the batch. The record refers only to the first item, so its id must not match that of a single
// message or of a batch of a different size (RPC-7.3). The supplied id is hashed to keep the result within the length
// limit for dedupe ids.
func BatchDedupe(id string, size int) string {
	return fmt.Sprintf("batch:%d:%x", size, sha256.Sum256([]byte(id)))
}
