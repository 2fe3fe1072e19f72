package admincmd

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/domain/ruleflags"
	"github.com/tundish-go/tundish/internal/lib/address"
)

// repairKind orders the repairs as the user should make them, since each can make the later ones needless.
type repairKind int

const (
	upgradeProgram repairKind = iota
	restoreBackup
	prepareSchema
	replaceRules
	checkAgain // for a finding that names its own repair, or only counts further ones
)

// repair is what a finding of Inbox.Check calls for.
type repair struct {
	kind   repairKind
	remedy string
}

// Remedy returns what the user can do about a finding of Inbox.Check.
func Remedy(env *cli.Env, finding string) string { return repairFor(env, finding).remedy }

// firstRemedy returns the remedy with which the user should begin. There must be at least one finding.
func firstRemedy(env *cli.Env, findings []string) string {
	repairs := make([]repair, len(findings))
	for i, finding := range findings {
		repairs[i] = repairFor(env, finding)
	}
	return slices.MinFunc(repairs, func(a, b repair) int { return cmp.Compare(a.kind, b.kind) }).remedy
}

// repairFor recognizes a finding by its first words, because the stores report it as plain text.
func repairFor(env *cli.Env, finding string) repair {
	begins := func(words string) bool { return strings.HasPrefix(finding, words) }
	withBadRules := regexp.MustCompile(`^(?:the )?subscription ("[^"]*")`).FindStringSubmatch(finding)
	upgradeAdvice := ruleflags.UpgradeAdvice(finding)
	switch {
	case begins("there are at least "):
		return repair{checkAgain, "repair those that are listed, and then run " + env.CommandLine("check")}
	case begins("jobs of the subscription "), begins("the keys recorded for the subscription "):
		return repair{checkAgain, "after that repair, run " + env.CommandLine("check")}
	case begins("the sequence "):
		return repair{prepareSchema, "run this as the schema's owner: " + env.CommandLine("prepare")}
	case withBadRules == nil:
		return repair{restoreBackup, restoreRemedy(env)}
	case upgradeAdvice != "":
		return repair{upgradeProgram, upgradeAdvice}
	default:
		return repair{replaceRules, "give the subscription " + withBadRules[1] + " other rules with tundish subscribe, or remove it with tundish delete"}
	}
}

// restoreRemedy says how to restore a backup. For a server it names the guide, because the commands drop the whole
// schema, which may hold an application's tables too.
func restoreRemedy(env *cli.Env) string {
	if _, database, err := env.Configuration(); err == nil && address.Is(database) {
		return `restore a backup with PostgreSQL's tools; see "Back up" in: tundish docs postgres`
	}
	return "restore a backup: " + env.CommandLine("restore", "FILE")
}
