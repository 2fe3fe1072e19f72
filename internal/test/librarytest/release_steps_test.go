package librarytest

import (
	"strings"
	"testing"
)

// An upgradeStep is what a reader must do about one break of the Go API since the last release.
type upgradeStep struct {
	quote string   // words of the step, from the last release's section of the upgrading guide
	names []string // the names in api/go.txt that are gone or have another type
	edits []string // pairs of old and new text, which apply the step to the last release's programs
}

// upgradeSteps excuses the breaks since the last release. Each release empties it.
var upgradeSteps = []upgradeStep{}

func TestEachBreakHasAnUpgradeStep(t *testing.T) {
	guide := edition{}.read(t, "docs/guides/upgrading.md")
	for _, step := range upgradeSteps {
		if !step.isIn(guide, lastRelease.name) {
			t.Errorf(`"From %s" in docs/guides/upgrading.md has no step that says %q`, lastRelease.name, step.quote)
		}
	}
}

// isIn reports whether a release's section of the upgrading guide has the step.
func (s upgradeStep) isIn(guide, release string) bool {
	_, section, _ := strings.Cut(guide, "\n## From "+release+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	unwrapped := strings.Join(strings.Fields(section), " ")
	return s.quote != "" && strings.Contains(unwrapped, s.quote)
}

func TestOnlyTheSectionOfTheReleaseHasItsSteps(t *testing.T) {
	const guide = "# Upgrading\n\nMake a backup.\n\n## From 2.0\n\n- Call Open\n  instead.\n\n## From 1.0\n\n- Delete Ask.\n"
	for _, row := range []struct {
		release, quote string
		want           bool
	}{
		{"2.0", "Call Open instead", true},
		{"1.0", "Delete Ask", true},
		{"2.0", "Delete Ask", false},
		{"2.0", "Make a backup", false},
		{"3.0", "Call Open", false},
		{"2.0", "", false},
	} {
		if got := (upgradeStep{quote: row.quote}).isIn(guide, row.release); got != row.want {
			t.Errorf("the section of %s has %q: %t", row.release, row.quote, got)
		}
	}
}
