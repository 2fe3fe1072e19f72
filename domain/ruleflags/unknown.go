package ruleflags

import (
	"cmp"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Unknown returns the unrecognized settings or values in a subscription's stored rules, which a newer release may have
// written, or "" if there are none. broken is the subscription's Broken field (PULL-10.13).
func Unknown(broken string) string {
	unknown := inbox.UnknownRulesIn(broken)
	return cmp.Or(unknown.Settings, unknown.Choice)
}

// UpgradeAdvice returns the remedy for stored rules that contain an unknown setting, and "" otherwise. It does not
// suggest an upgrade for a known setting with an unknown value, because that may also indicate damaged data.
func UpgradeAdvice(broken string) string {
	if inbox.UnknownRulesIn(broken).Settings == "" {
		return ""
	}
	return "install a newer tundish; setting the rules again would erase that setting"
}
