package inbox

import "strings"

// Includes reports whether r delivers every item that other delivers, so that a subscriber of both
// would get those items twice. It recognizes only rules that are equal except for Start and Filter.
// If r has the filter F, that of other must be F too, or begin with "(F) and (".
func (r Rules) Includes(other Rules) bool {
	narrower := r.Filter == other.Filter || strings.HasPrefix(other.Filter, "("+r.Filter+") and (")
	r.Filter, r.Start = other.Filter, other.Start
	return narrower && r == other
}
