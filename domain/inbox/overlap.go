package inbox

import "strings"

// Includes reports whether r delivers every item that other delivers, so that a subscriber of both
// would get those items twice. It recognizes only rules that are equal except for Start and Filter,
// and where other's filter is the same as r's or has the form "(r's filter) and (…".
func (r Rules) Includes(other Rules) bool {
	narrower := r.Filter == other.Filter || strings.HasPrefix(other.Filter, "("+r.Filter+") and (")
	r.Filter, r.Start = other.Filter, other.Start
	return narrower && r == other
}
