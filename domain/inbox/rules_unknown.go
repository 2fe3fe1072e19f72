package inbox

import (
	"regexp"
	"strings"
)

// UnknownRulesError identifies a setting or value that this release does not recognize. If the rules are stored, a
// newer release may have written them (PULL-10.13). Exactly one of its fields is set.
type UnknownRulesError struct {
	Settings string // quoted and separated by commas, as in "colour", "rate"
	Choice   string // a known setting with its unknown value, as in select "best"
}

const (
	beforeUnknownSettings = "unknown field "
	afterUnknownChoice    = " is unknown"
	unusableRulesText     = "stored rules cannot be used"
)

// Error implements the error interface. [UnknownRulesIn] is its inverse.
func (e UnknownRulesError) Error() string {
	if e.Settings != "" {
		return beforeUnknownSettings + e.Settings
	}
	return e.Choice + afterUnknownChoice
}

// UnknownRulesIn recovers an [UnknownRulesError] from text that ends with the value of [Subscription.Broken]. That text
// is the only information a store provides about unusable rules, whether in a subscription or in the result of a check.
// If the rules are valid, or are broken for another reason, it returns the zero value.
func UnknownRulesIn(broken string) UnknownRulesError {
	if broken == "" {
		return UnknownRulesError{}
	}
	if _, settings, found := strings.Cut(broken, ": "+beforeUnknownSettings); found {
		return UnknownRulesError{Settings: settings}
	}
	if match := regexp.MustCompile(unusableRulesText + `: (\w+ ".+")` + afterUnknownChoice + ";").FindStringSubmatch(broken); match != nil {
		return UnknownRulesError{Choice: match[1]}
	}
	return UnknownRulesError{}
}
