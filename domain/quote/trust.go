package quote

import (
	"slices"
	"strings"
)

// LacksAppSuffix reports whether login belongs to an app that trust lists only without the "[bot]" suffix. Such an
// entry does not match, because a person can have the same name as an app, so the app's comments are not quoted
// (WATCH-8.7).
func LacksAppSuffix(trust []string, login string) bool {
	has := func(wanted string) bool {
		return slices.ContainsFunc(trust, func(listed string) bool { return strings.EqualFold(listed, wanted) })
	}
	name, isApp := strings.CutSuffix(login, "[bot]")
	return isApp && has(name) && !has(login)
}
