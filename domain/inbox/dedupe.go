package inbox

import "github.com/tundish-go/tundish/domain"

// DedupeTTL is how long, in seconds, a publisher's own id is remembered (PUB-3).
const DedupeTTL = 24 * 3600

// Holds reports whether the record is still in effect at now, so that a publish with the same id is
// a duplicate. A record from far in the future was made with a wrong clock and is ignored (STO-7).
//
// PostgreSQL's function publish_items_3 repeats this rule, so change both together.
func (d Dedupe) Holds(now int64) bool {
	return now-d.At < DedupeTTL && d.At-now < DedupeTTL
}

// CheckDedupe returns an error if id is not a valid --dedupe id.
func CheckDedupe(id string) error { return domain.CheckLabel("dedupe id", id) }
