package admincmd

import (
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
)

const hostsTopic = "hosts"

// hostsInGuide returns the hosts that have their own section in the hosts guide. Its heading is the host's title.
func hostsInGuide() []settings.Settings {
	return slices.DeleteFunc(settings.All(), func(host settings.Settings) bool { return cli.SectionTopics()[host.Name] != hostsTopic })
}

// hostExcerpt returns the common setup steps from the hosts guide, followed by the section about the host that topic
// names, so that the reader doesn't have to scroll past the other hosts (CMD-0.18).
func hostExcerpt(topic string) (excerpt string, isHost bool) {
	for _, host := range hostsInGuide() {
		if host.Name != bareTopic(topic) {
			continue
		}

		page := guide{topic: hostsTopic}.text()
		return "# Set up " + host.Title + "\n" + sectionOf(page, "Install hooks") + sectionOf(page, host.Title) +
			"\nThis is an excerpt. For supported versions, plugins and MCP tools, run tundish docs " + hostsTopic + ".\n", true
	}
	return "", false
}

// sectionOf returns the part of a page that has the given second-level heading, including its subsections.
func sectionOf(page, heading string) string {
	const marker = "\n## "
	start := marker + heading + "\n"
	_, rest, _ := strings.Cut(page, start)
	body, _, _ := strings.Cut(rest, marker)
	return start + body
}
