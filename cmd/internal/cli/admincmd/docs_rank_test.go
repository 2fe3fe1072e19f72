package admincmd

import (
	"slices"
	"strings"
	"testing"
)

// Rules: CMD-0.18
func TestSearchNamesTheBestHeadingsFirst(t *testing.T) {
	const page = "# Title\nA lease.\n" +
		"## Once\nA lease.\n" +
		"## Twice\nA lease, and Leases.\n" +
		"## Releases\nA release.\n" +
		"## End a lease\n```sh\n# comment\n```\n" +
		"## Back up\nA dead\nletter.\n" +
		"## Last\nA lease, and a backup.\n"

	for _, row := range []struct{ phrases, want []string }{
		{[]string{"lease"}, []string{"End a lease", "Twice", "Once"}},
		{[]string{"backup"}, []string{"Back up", "Last"}},
		{[]string{"DEAD letter"}, []string{"Back up"}},
		{[]string{"comment"}, []string{"End a lease"}},
		{[]string{"and", "leases"}, []string{"Twice", "Last"}},
		{[]string{"title"}, nil},
	} {
		if got := rateGuide(guide{}, page, row.phrases).headings; !slices.Equal(got, row.want) {
			t.Errorf("%q finds %q, want %q", row.phrases, got, row.want)
		}
	}
}

// Rules: CMD-0.18
func TestSearchPutsTheBestGuideFirst(t *testing.T) {
	for _, row := range []struct{ text, topic, heading string }{
		{"backup", "maintenance", "Back up and restore"},
		{"delete a queue", "maintenance", "Delete a queue, a subscription or an agent"},
		{"priority", "go", "Priority for urgent jobs"},
		{"every night", "queues", "Publish a nightly job with cron"},
		{"dead letters", "queues", "Dead letters"},
		{"uninstall", "install", "Uninstall"},
		{"exit codes", "configuration", "Exit codes"},
		{"notified phone", "web", "Get notified"},
		{"mcp", "hosts", "MCP tools"},
		{"supabase", "postgres", "Hosted servers and poolers"},
		{"migrations", "postgres", "Migrations"},
		{"message read", "messages", "See whether a message was read"},
		{"all agents", "messages", "Broadcast to all agents"},
		{"broadcast", "messages", "Broadcast to all agents"},
		{"agents reply loop forever", "wake", "Stop a reply loop"},
		{"graceful shutdown", "workers", "Deploys"},
	} {
		found := findGuides(row.text)
		if len(found) == 0 {
			found = findGuides(strings.Fields(row.text)...)
		}

		if len(found) == 0 || found[0].guide.topic != row.topic || slices.Index(found[0].headings, row.heading) != 0 {
			t.Errorf("%q finds %v, want %q in %s first", row.text, found, row.heading, row.topic)
		}
	}
}
