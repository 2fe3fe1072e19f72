package verdict

import (
	"slices"
	"strings"
)

// WaitsForPerson reports whether the description of an unfinished check says that it goes on only once a
// person has acted (WATCH-5.5). Forges have no state for that, so it knows a few common phrases.
func WaitsForPerson(description string) bool {
	description = strings.ToLower(description)
	return slices.ContainsFunc(PhrasesOfWaiting(), func(phrase string) bool { return strings.Contains(description, phrase) })
}

// PhrasesOfWaiting returns the phrases of [WaitsForPerson], in lower case.
func PhrasesOfWaiting() []string {
	return []string{
		"not mergeable. needs", "not mergeable. should not have", "not mergeable. must be", // Prow's tide
		"on hold",          // CircleCI
		"rules approved",   // policy-bot
		"must be accepted", // Chromatic
		"not signed",       // CLA assistant
		"approval", "waiting for review", "awaiting review", "review required",
	}
}

// WaitsForStack reports whether a check of this name stays unfinished until the pull request below its own is merged (SEE-9.7).
func WaitsForStack(name string) bool { return name == "Graphite / mergeability_check" }
