package routes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/app/outbox"
)

// HiddenWarnings returns a warning for each configured route whose safeguards are lost because a --deliver route
// overrides it (OUT-22.9).
func HiddenWarnings(fromFlags []outbox.Route, configured []config.Route) (warnings []string) {
	for _, flag := range fromFlags {
		for _, route := range configured {
			if !mayOverlap(flag.Workspace, route.Workspace) {
				continue
			}
			lost := lostSettings(flag, route)
			warning := fmt.Sprintf("--deliver overrides the configured route for %q, so this worker ignores its %s; leave out --deliver to use that route",
				cmp.Or(route.Workspace, "*"), strings.Join(lost, " and "))
			if len(lost) > 0 && !slices.Contains(warnings, warning) {
				warnings = append(warnings, warning)
			}
			if coversFlag := isLiteral(flag.Workspace) || flag.Workspace == route.Workspace; coversFlag {
				break // later routes would not have got these prompts either
			}
		}
	}
	return warnings
}

func lostSettings(flag outbox.Route, route config.Route) (lost []string) {
	if route.Verify != "" {
		lost = append(lost, "verifier")
	}
	if route.Ledger != "" {
		lost = append(lost, "ledger")
	}
	if route.Idempotent && !flag.Idempotent {
		lost = append(lost, "setting idempotent")
	}
	if route.Order == outbox.OrderStrict {
		lost = append(lost, "strict order")
	}
	if route.Order == outbox.OrderTurns {
		lost = append(lost, "setting order: turns")
	}
	return lost
}

const globCharacters = `*?[]\`

func isLiteral(pattern string) bool {
	return pattern != "" && !strings.ContainsAny(pattern, globCharacters)
}

// mayOverlap reports whether a workspace may match both patterns. If both have wildcards, it compares only
// their literal beginnings and ends.
func mayOverlap(a, b string) bool {
	switch {
	case a == "" || b == "":
		return true
	case isLiteral(a):
		return outbox.Route{Workspace: b}.Matches(a)
	case isLiteral(b):
		return outbox.Route{Workspace: a}.Matches(b)
	}
	startA, startB := a[:strings.IndexAny(a, globCharacters)], b[:strings.IndexAny(b, globCharacters)]
	endA, endB := a[strings.LastIndexAny(a, globCharacters)+1:], b[strings.LastIndexAny(b, globCharacters)+1:]
	startsAgree := strings.HasPrefix(startA, startB) || strings.HasPrefix(startB, startA)
	return startsAgree && (strings.HasSuffix(endA, endB) || strings.HasSuffix(endB, endA))
}
