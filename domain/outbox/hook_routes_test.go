package outbox

import (
	"maps"
	"testing"
	"time"
)

// Rules: OUT-7.11
func TestHookRoutesMatchAndCoverWorkspacesUntilTheyExpire(t *testing.T) {
	now := time.Unix(1000, 0)
	for _, c := range []struct {
		routes       HookRoutes
		name         string // a workspace for Match, and a pattern for Cover
		match, cover bool
	}{
		{routes: nil, name: "web"},
		{routes: HookRoutes{"web": 1001}, name: "web", match: true, cover: true},
		{routes: HookRoutes{"web": 1000}, name: "web"},
		{routes: HookRoutes{"web": 1001}, name: "api"},
		{routes: HookRoutes{"web*": 1001}, name: "web/1", match: true, cover: true},
		{routes: HookRoutes{"[ab]": 1001}, name: "[ab]", cover: true},
		{routes: HookRoutes{"web?": 1001}, name: "web*", match: true},
		{routes: HookRoutes{"**": 1001}, name: "", match: true},
		{routes: HookRoutes{"": 1001}, name: "web*", match: true, cover: true},
		{routes: HookRoutes{"*": 1001}, name: "", match: true, cover: true},
	} {
		if match, cover := c.routes.Match(c.name, now), c.routes.Cover(c.name, now); match != c.match || cover != c.cover {
			t.Errorf("%+v: Match is %t, and Cover is %t", c, match, cover)
		}
	}
}

// Rules: OUT-7.11
func TestHookRoutesAreRenewedEachHour(t *testing.T) {
	now := time.Unix(1_000_000, 0)
	routes := HookRoutes{"expired": now.Unix(), "other": now.Unix() + 1}.Renew([]string{"own"}, now)
	if want := (HookRoutes{"other": now.Unix() + 1, "own": now.Add(HookRouteLife).Unix()}); !maps.Equal(routes, want) {
		t.Errorf("got %v, want %v", routes, want)
	}

	for later, want := range map[time.Duration]bool{0: false, 59 * time.Minute: false, time.Hour: true, -time.Hour: true} {
		if got := routes.NeedRenewal([]string{"own"}, now.Add(later)); got != want {
			t.Errorf("after %v, NeedRenewal is %t", later, got)
		}
	}
	if !routes.NeedRenewal([]string{"own", "new"}, now) {
		t.Error("a new pattern needs no renewal")
	}
}

// Rules: OUT-7.12
func TestAWorkspacePrefixEndsAtTheFirstSpecialCharacter(t *testing.T) {
	for pattern, want := range map[string]string{"": "", "*": "", "web": "web", "team-*": "team-", "a?c*": "a", "a[bc]": "a", `a\*`: "a"} {
		if got := WorkspacePrefix(pattern); got != want {
			t.Errorf("the prefix of %q is %q, want %q", pattern, got, want)
		}
	}
}
