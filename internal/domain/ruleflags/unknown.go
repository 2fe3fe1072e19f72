package ruleflags

import (
	"regexp"
	"strings"
)

// Unknown names the stored settings that only a newer release can have written, or returns "". broken is the
// subscription's field of that name, which is all that a store reports of such rules (PULL-10.13).
func Unknown(broken string) string {
	if broken == "" {
		return ""
	}
	if _, fields, found := strings.Cut(broken, ": unknown field "); found {
		return fields
	}
	if choice := regexp.MustCompile(`cannot be used: (\w+ ".+") is unknown;`).FindStringSubmatch(broken); choice != nil {
		return choice[1]
	}
	return ""
}

// UpgradeAdvice returns the remedy for stored rules that have an [Unknown] setting, and otherwise "".
func UpgradeAdvice(broken string) string {
	if Unknown(broken) == "" {
		return ""
	}
	return "install a newer tundish; setting the rules again would erase that setting"
}
