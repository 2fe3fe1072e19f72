package admincmd

import (
	"cmp"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/cli"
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
			{"what-is-tundish", "Core concepts, and when to use tundish"},
			{"install", "Install and uninstall; supported platforms and containers"},
			{"getting-started", "Connect your agents, send them mail and follow a build"},
			{"queues", "Publish and subscribe; retries, dead letters and replay"},
			{"outbox", "Deliver prompts to agents reliably"},
		}},
		{"Agents", []guide{
			{"ci", "Builds and reviews on GitHub, GitLab and Gitea"},
			{"messages", "Send messages between agents and wait for replies"},
			{"sessions", "Run several sessions: names, roles and branches"},
			{"wake", "Wake idle agents and control the cost"},
			{"web", "The dashboard, and desktop and phone notifications"},
			{"sources", "Send issues, alerts and chat messages to an agent"},
			{"webhooks", "Receive webhooks from GitHub, GitLab, Slack and others"},
			{"chat", "Build a chat app on opencode, Codex or Claude"},
			{"hosts", "Set up Claude Code, Codex, Gemini CLI, opencode or pi"},
			{"others", "Set up Copilot CLI, Cursor, gaff or any other host"},
		}},
		{"Jobs", []guide{
			{"jobs", "Have agents work through a task list or a queue"},
			{"open-sessions", "Give jobs to agents that are already running"},
			{"go", "Publish and consume from Go"},
			{"transactions", "Publish from Go inside your own database transaction"},
			{"python", "Publish and consume from Python"},
			{"workers", "Run workers in production: settings, ordering and deploys"},
			{"go-service", "A Go service on PostgreSQL: traces, metrics, probes and tests"},
		}},
		{"Operate", []guide{
			{"postgres", "Share an inbox on PostgreSQL: poolers, migrations, failovers"},
			{"maintenance", "Backups, retention and running as a service"},
			{"monitoring", "Prometheus metrics and alerts"},
			{"security", "Permissions, sandboxes and untrusted input"},
			{"troubleshooting", "Fix missing mail, a full disk or a corrupt database"},
			{"upgrading", "Upgrade steps for each release"},
		}},
		{"Look up", []guide{
			{"configuration", "Files, settings, JSON output and exit codes"},
			{"expressions", "Write filters and templates in jq"},
			{"reliability", "What is and isn't guaranteed after a crash"},
			{"performance", "Benchmarks of speed and cost"},
			{"glossary", "Definitions of the terms used in these guides"},
		}},
	}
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
	name := bareTopic(topic)
	renamed := map[string]string{
		"acknowledge": "jobs", "claims": "jobs", "care": "maintenance", "cli-reference": "configuration",
		"library": "go", "publish": "queues", "team": "postgres",
	}
	return cmp.Or(renamed[name], cli.SectionTopics()[name], name)
}

// bareTopic returns a topic without its file extension or the prefix that earlier releases used.
func bareTopic(topic string) string {
	return strings.TrimPrefix(strings.TrimSuffix(topic, ".md"), "how-to-")
}
