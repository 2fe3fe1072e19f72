package admincmd

import (
	"strings"

	"github.com/tundish-go/tundish/internal/cli"
)

// repair is what a finding of Inbox.Check calls for. The values go from the mildest to the most drastic.
type repair int

const (
	namedInFinding repair = iota // findings about order by key say themselves what to do
	replaceRules
	restoreBackup
)

// Remedies returns what the user can do about each finding of Inbox.Check.
func Remedies(env *cli.Env, findings []string) []string {
	remedies := make([]string, len(findings))
	for i, needed := range repairsFor(findings) {
		remedies[i] = needed.advice(env)
	}
	return remedies
}

// repairsFor recognizes findings by their first words, because the stores report them as plain text.
func repairsFor(findings []string) []repair {
	repairs := make([]repair, len(findings))
	for i, finding := range findings {
		begins := func(words string) bool { return strings.HasPrefix(finding, words) }
		countsMoreOfPrevious := i > 0 && begins("there are at least ")
		switch {
		case countsMoreOfPrevious:
			repairs[i] = repairs[i-1]
		case begins("jobs of the subscription "), begins("the keys recorded for the subscription "):
			repairs[i] = namedInFinding
		case begins("the subscription "), begins("subscription "):
			repairs[i] = replaceRules
		default:
			repairs[i] = restoreBackup
		}
	}
	return repairs
}

func (r repair) advice(env *cli.Env) string {
	switch r {
	case namedInFinding:
		return "after that repair, run " + env.CommandLine("check")
	case replaceRules:
		return "give the subscription other rules with tundish subscribe, or remove it with tundish delete"
	default:
		return "restore a backup: " + env.CommandLine("restore", "FILE")
	}
}
