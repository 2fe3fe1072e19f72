package ruleflags

import (
	"cmp"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Unknown names the stored settings or choices that a newer release may have written, or returns "". broken is the
// subscription's Broken field (PULL-10.13).
func Unknown(broken string) string {
	unknown := inbox.UnknownRulesIn(broken)
	return cmp.Or(unknown.Settings, unknown.Choice)
}

// UpgradeAdvice returns the remedy for stored rules that have an unknown setting, and otherwise "". An unknown choice
// may also indicate damage.
func UpgradeAdvice(broken string) string {
	if inbox.UnknownRulesIn(broken).Settings == "" {
		return ""
	}
	return "install a newer tundish; setting the rules again would erase that setting"
}
