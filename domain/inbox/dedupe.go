package inbox

import (
	"crypto/sha256"
	"fmt"

	"github.com/tundish-go/tundish/domain"
)

// DedupeTTL is how long, in seconds, a publisher's own id is remembered (PUB-3).
const DedupeTTL = 24 * 3600

// DedupeLead is the number of seconds before a scheduled message's due time at which the final [DedupeTTL] period of
// its id begins. As a result, the id is free during the last minute before the message is due. Without this, a job that
// is published once a week with a delay of one week would be a duplicate of the previous one whenever its script starts
// a little early (TIME-5.2).
const DedupeLead = DedupeTTL + 60

// Holds reports whether the record is still in effect at now, so that a publish with the same id is a duplicate. A
// record from far in the future was written with an incorrect clock and is ignored (STO-7).
//
// The PostgreSQL function tundish_publish duplicates this rule, so change both together.
func (d Dedupe) Holds(now int64) bool {
	return now-d.At < DedupeTTL && d.At-now < DedupeTTL
}

// HoldsFor reports whether the record is in effect at now because its scheduled message s is still waiting, no matter
// how old the record is (TIME-5.2).
//
// The PostgreSQL function tundish_publish duplicates this rule, so change both together.
func (d Dedupe) HoldsFor(s Scheduled, now int64) bool {
	return d.isOf(s) && now-d.ExtendedFor(s).At < DedupeTTL
}

// ExtendedFor returns the record with an At that keeps it in effect while its scheduled message s is waiting, and no
// longer. For any other message, it returns the record unchanged.
//
// A record is stored in this form only once its first day is over. Until then it keeps its publish time, so that it
// lasts the full day even if the message is released or canceled sooner (TIME-5.1).
func (d Dedupe) ExtendedFor(s Scheduled) Dedupe {
	if d.isOf(s) {
		d.At = s.At - DedupeLead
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

// BatchDedupe returns the dedupe id that is recorded for a batch of size messages that share one publisher-supplied id.
// The record names only the first item, so it must match neither a single message nor a batch of a different size
// (RPC-7.3). The digest keeps the result short enough for a dedupe id.
func BatchDedupe(id string, size int) string {
	return fmt.Sprintf("batch:%d:%x", size, sha256.Sum256([]byte(id)))
}
