package settings

import (
	"slices"
	"strings"
)

// askAdministrator is the remedy for a setting that the user cannot override.
const askAdministrator = "ask your administrator to change that"

// checkDisableSetting reports a setting that turns all hooks off, if it is true in the last of the JSON
// files that has it.
func checkDisableSetting(files []string, name, remedy string) []Finding {
	if value, file := lastSetting(files, name); value == "true" {
		return []Finding{bad(name+" in "+file+" is true, so that no hook runs", remedy)}
	}
	return nil
}

// checkDisableVariable reports an environment variable that turns all hooks off, if it is on.
func checkDisableVariable(p Place, name string) []Finding {
	if isOn(p.Getenv(name)) {
		return []Finding{bad(name+" is set in this shell, so that no hook runs", "unset it")}
	}
	return nil
}

// isOn reports whether hosts take the value of an environment variable for true.
func isOn(value string) bool {
	return slices.Contains([]string{"1", "true", "yes", "on"}, strings.ToLower(value))
}
