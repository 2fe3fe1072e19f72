package admincmd

import (
	"cmp"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/cli"
	"github.com/tundish-go/tundish/cmd/internal/setup/settings"
	"github.com/tundish-go/tundish/docs/guides"
)

// guide is a page of the embedded manual, with a one-line description.
type guide struct{ topic, about string }

// chapter is a group of guides.
type chapter struct {
	title  string
	guides []guide
}

// chapters returns the manual's table of contents, as docs/guides/README.md has it.
func chapters() []chapter {
	return []chapter{
		{"Start", []guide{
			{"what-is-tundish", "When you need it, and what its terms mean"},
			{"install", "Install and uninstall; systems and builds"},
			{"getting-started", "Connect your agents; send an event and a prompt; follow a build"},
			{"queues", "Publish and subscribe; retries, dead letters and replay"},
			{"outbox", "Push prompts to agents' sessions reliably"},
		}},
		{"Agents", append([]guide{
			{"ci", "Builds and reviews on GitHub, GitLab and Gitea"},
			{"messages", "Send messages between agents, and ask questions"},
			{"sessions", "Run several sessions: names, roles and branches"},
			{"wake", "Wake idle agents, and limit the cost"},
			{"web", "The web page, and notifications on your desktop or phone"},
			{"sources", "Send issues, alerts and chat messages to an agent"},
			{"webhooks", "Receive webhooks from GitHub, GitLab, Slack and others"},
			{"chat", "Build a chat on opencode, Codex or Claude"},
			{"hosts", "Install hooks, the plugin or MCP tools"},
		}, hostGuides()...)},
		{"Jobs", []guide{
			{"jobs", "Let agents work through a list of tasks or a queue"},
			{"open-sessions", "Give jobs to agents that are already running"},
			{"go", "Publish and consume from Go"},
			{"transactions", "Publish from Go in your own database transaction"},
			{"python", "Publish and consume from Python"},
			{"workers", "Run workers in production: settings, order and deploys"},
			{"go-service", "A Go service on PostgreSQL: traces, metrics, probes and tests"},
		}},
		{"Operate", []guide{
			{"postgres", "Share an inbox on PostgreSQL: poolers, migrations, failovers"},
			{"maintenance", "Backups, retention, and running as a service"},
			{"monitoring", "Prometheus metrics and alerts"},
			{"security", "Who can read and write what"},
			{"troubleshooting", "Missing mail, disk full, a corrupt database"},
			{"upgrading", "The steps that an upgrade needs"},
		}},
		{"Look up", []guide{
			{"configuration", "Files, configuration, rules, JSON output and exit codes"},
			{"expressions", "Filters and templates: jq, its limits and differences"},
			{"reliability", "What holds after a crash, and what does not"},
			{"performance", "Measured speed and cost"},
		}},
	}
}

// hostGuides returns the guides about single hosts.
func hostGuides() (all []guide) {
	for _, h := range settings.All() {
		if _, err := guides.Pages.Open(h.Name + ".md"); err == nil {
			all = append(all, guide{h.Name, "Deliver mail to " + h.Title})
		}
	}
	return append(all, guide{"others", "Deliver mail to Copilot, Cursor, gaff and other hosts"})
}

// topics returns the guides of all chapters.
func topics() (all []guide) {
	for _, c := range chapters() {
		all = append(all, c.guides...)
	}
	return all
}

// currentTopic returns today's name of a topic, which may be a file's name, or a name that the docs of an earlier
// release showed (CMD-0.18).
func currentTopic(topic string) string {
	name := strings.TrimPrefix(strings.TrimSuffix(topic, ".md"), "how-to-")
	renamed := map[string]string{
		"acknowledge": "jobs", "claims": "jobs", "care": "maintenance", "cli-reference": "configuration",
		"library": "go", "publish": "queues", "team": "postgres",
	}
	return cmp.Or(renamed[name], cli.GuideThatHas(name), name)
}
