package quote

import (
	"slices"
	"strings"
)

// LacksAppSuffix reports whether the only reason an app is not quoted is that the logins in trust list its name without
// "[bot]". That is not a match, since a person can have the same name as an app (WATCH-8.7).
func LacksAppSuffix(trust []string, login string) bool {
	has := func(wanted string) bool {
		return slices.ContainsFunc(trust, func(listed string) bool { return strings.EqualFold(listed, wanted) })
	}
	name, isApp := strings.CutSuffix(login, "[bot]")
	return isApp && has(name) && !has(login)
}
