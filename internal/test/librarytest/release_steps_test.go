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
var upgradeSteps = []upgradeStep{
	{quote: "`Ask: true`", names: []string{"app/outbox.RetryOptions.Ask"}, edits: []string{"Ask: true, ", ""}},
	{quote: "Define `Capabilities`, and set the field", names: []string{
		"ports/storage.Clocked", "ports/storage.Clocked.Clock", "ports/storage.Operated", "ports/storage.Watched",
		"ports/storage.Watched.Watch",
	}},
	{quote: "embed only `Reader` or `Writer`", names: []string{
		"ports/storage.AckRemover", "ports/storage.AckRemover.RemoveAck", "ports/storage.ArchiveReader",
		"ports/storage.ArchiveWriter", "ports/storage.EndedLeaseReader",
		"ports/storage.EndedLeaseReader.EndedLeases", "ports/storage.StateWriter", "ports/storage.SubscribedReader",
		"ports/storage.SubscribedReader.SubscribedInstead",
	}},
	{quote: "`RemoveState` of a `Writer` variadic", names: []string{
		"ports/storage.BulkWriter", "ports/storage.BulkWriter.PutAcks", "ports/storage.BulkWriter.PutDedupes",
		"ports/storage.BulkWriter.PutLeases", "ports/storage.ClaimWriter.PutAck",
		"ports/storage.DedupeWriter.PutDedupe", "ports/storage.LeaseWriter.PutLease",
		"ports/storage.StateWriter.RemoveState",
	}},
	{quote: "add the methods that the compiler lists", names: []string{
		"ports/storage.ClaimReader", "ports/storage.ClaimWriter", "ports/storage.LeaseReader",
		"ports/storage.PublishReader", "ports/storage.PublishWriter", "ports/storage.Reader",
		"ports/storage.ScheduleReader", "ports/storage.ScheduleWriter", "ports/storage.SubscriptionReader",
		"ports/storage.Writer",
	}},
	{quote: "Delete `ViewArchive` and `UpdateArchive`", names: []string{
		"ports/storage.Archive", "ports/storage.Archive.UpdateArchive", "ports/storage.Archive.ViewArchive",
	}},
	{quote: "return them from `Remote`", names: []string{
		"ports/storage.BindingPairReader", "ports/storage.BindingPairReader.BoundByBoth", "ports/storage.BulkReader",
		"ports/storage.BulkReader.DedupesOf", "ports/storage.BulkReader.Heads", "ports/storage.BulkReader.Upcoming",
	}},
	{quote: "embed `storage.NoOutbox`", names: []string{"ports/storage.Store"}},
	{quote: "add `Capabilities`, which may return the zero value, and `DueLanesOf`", names: []string{
		"ports/storage.Outbox", "ports/storage.OutboxReader", "ports/porttest.OutboxStore",
	}},
	{quote: "a method `IgnoresTime`", names: []string{"ports.Matcher"}},
}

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
