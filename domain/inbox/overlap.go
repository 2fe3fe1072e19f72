package inbox

import "strings"

// Includes reports whether r delivers every item that other delivers, so that a subscriber of both would receive those
// items twice. The test is conservative: the rules must be identical apart from Start and Filter, and if r.Filter is F,
// then other.Filter must either be F or begin with "(F) and (".
func (r Rules) Includes(other Rules) bool {
	narrower := r.Filter == other.Filter || strings.HasPrefix(other.Filter, "("+r.Filter+") and (")
	r.Filter, r.Start = other.Filter, other.Start
	return narrower && r == other
}
