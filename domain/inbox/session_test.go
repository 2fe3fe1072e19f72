package inbox_test

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: SES-4.1
func TestAnyFolderGivesAValidNameStem(t *testing.T) {
	for folder, want := range map[string]string{
		"app": "app", "My App (2)": "My-App-2", ".dotfiles": "dotfiles", "--x": "x", "a:b,c": "a-b-c", "日本語": "work", "/": "work",
		strings.Repeat("x", 200): strings.Repeat("x", 32),
	} {
		if got := inbox.FolderStems(folder, "here")[0]; got != want {
			t.Errorf("%q gives %q, want %q", folder, got, want)
		}
	}
}

// Rules: SES-4.1
func TestEveryFolderGetsFreeNames(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var names []string
		for _, stem := range inbox.FolderStems(strings.Repeat(rapid.String().Draw(t, "folder"), 9), "here") {
			if err := inbox.CheckSubscription(inbox.Reservation(stem, "here").Name); err != nil {
				t.Fatal(err)
			}
			for range 11 {
				name := inbox.SessionName(stem, "opencode", func(name string) bool { return slices.Contains(names, name) })
				if _, err := inbox.Mailbox(name); err != nil || slices.Contains(names, name) || name[0] == '-' {
					t.Fatalf("%q after %q: %v", name, names, err)
				}
				names = append(names, name)
			}
		}
	})
}

// Rules: SES-9.1
func TestEachBranchHasItsOwnRoute(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		branch, rules := strings.Repeat(rapid.String().Draw(t, "branch"), 9), inbox.DefaultRules("github")
		route := inbox.Route("ann", "github-ci", "me/app", branch, rules)
		if err := inbox.CheckSubscription(route.Name); err != nil || !route.IsRoute() || route.Reserves() != "" || route.Called("github") {
			t.Fatalf("%+v: %v", route, err)
		}
		if route != inbox.Route("ann", "github-ci", "Me/App", branch, rules) || !route.Called("github-ci") {
			t.Fatalf("%s is not found again", route.Name)
		}
		for _, other := range [][3]string{{"bea", "me/app", branch}, {"ann", "me/blog", branch}, {"ann", "me/app", branch + "/"}} {
			if inbox.Route(other[0], "github-ci", other[1], other[2], rules).Name == route.Name {
				t.Fatalf("%q shares %s", other, route.Name)
			}
		}
	})
}

// Rules: SES-4.1
func TestSessionNamesCountUpFromTwo(t *testing.T) {
	var names []string
	for range 3 {
		names = append(names, inbox.SessionName("app", "claude", func(name string) bool { return slices.Contains(names, name) }))
	}
	if want := []string{"app.claude", "app.claude-2", "app.claude-3"}; !slices.Equal(names, want) {
		t.Errorf("got %q, want %q", names, want)
	}
}
