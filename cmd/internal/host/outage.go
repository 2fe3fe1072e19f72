package host

import (
	"regexp"
	"slices"
)

// ReportsOutage reports whether a line is a message with which some host ends a headless run because of a usage
// limit, or because its API has failed or cannot be reached. Such a run is worth repeating later (WORK-3.2).
func ReportsOutage(line string) bool {
	beginsLine := func(pattern string) bool { return regexp.MustCompile("^" + pattern).MatchString(line) }
	return slices.ContainsFunc(All(), func(h Host) bool { return slices.ContainsFunc(h.outageMessages, beginsLine) })
}
