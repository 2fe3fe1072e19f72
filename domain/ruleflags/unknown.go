package ruleflags

import (
	"regexp"
	"strings"
)

const unknownField = ": unknown field "

// Unknown names the stored settings or choices that a newer release may have written, or returns "". broken is the
// subscription's field of that name, which is all that a store reports of such rules (PULL-10.13).
func Unknown(broken string) string {
	if broken == "" {
		return ""
	}
	if _, fields, found := strings.Cut(broken, unknownField); found {
		return fields
	}
	if choice := regexp.MustCompile(`cannot be used: (\w+ ".+") is unknown;`).FindStringSubmatch(broken); choice != nil {
		return choice[1]
	}
	return ""
}

// UpgradeAdvice returns the remedy for stored rules that have an unknown field, and otherwise "". An unknown choice
// may also be damage.
func UpgradeAdvice(broken string) string {
	if !strings.Contains(broken, unknownField) {
		return ""
	}
	return "install a newer tundish; setting the rules again would erase that setting"
}
