//go:build unix

package main_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestEachBlockOfTheGuidesIsTestedOrMarked demands that a test tries each block that a reader can paste. Otherwise its
// fence must say what it needs, as in "```sh needs a real agent".
func TestEachBlockOfTheGuidesIsTestedOrMarked(t *testing.T) {
	for _, page := range guidePages(t) {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, block := range untestedBlocks(topicOf(page), string(text)) {
			t.Errorf("%s has a block that no test runs; make it a fence of sh, console or yaml, or mark what it needs:\n%s", page, block)
		}
	}
}

func TestUntestedBlocksAreFound(t *testing.T) {
	for page, want := range map[string]int{
		"```sh\ntundish list\n```":                       0,
		"```bash\ntundish list\n```":                     1,
		"```\ntundish list\n```":                         1,
		"```sh needs a real agent\nclaude\n```":          0,
		"```sh needs luck\nclaude\n```":                  1,
		"```text\ntundish: job 1 starts\n```":            0,
		"```text\ntundish list\n```":                     1,
		"```sh\ntrue\n```\n\n```text\n$ date\n```":       0,
		"```go\nfunc main() {}\n```":                     1,
		"```yaml\nformat: 1\n```":                        0,
		"```yaml\nqueues: {}\n```":                       1,
		"Run:\n\n    tundish list\n":                     1,
		"1. Run:\n   ```sh\n   tundish list\n   ```\n":   2,
		"```sh\nif true; then\n\n    date\nfi\n```\nEnd": 0,
	} {
		if got := untestedBlocks("queues", page); len(got) != want {
			t.Errorf("%q has the untested blocks %q, want %d", page, got, want)
		}
	}
}

// untestedBlocks returns the beginnings of the blocks of a guide that are neither tested nor marked.
func untestedBlocks(topic, page string) (found []string) {
	for _, block := range fences(page) {
		if !isTested(topic, block) && !isMarked(block) {
			found = append(found, block.kind+"\n"+block.body)
		}
	}

	prose := regexp.MustCompile("(?ms)^```.*?^```$").ReplaceAllString(page, "")
	indented := regexp.MustCompile("(?m)^\n {4,}\\S.*|^ +```.*")
	return append(found, indented.FindAllString(prose, -1)...)
}

// isTested reports whether a test tries a block, or the block is only output.
func isTested(topic string, block fence) bool {
	switch block.kind {
	case "sh", "console", "python":
		return true // TestExamplesInTheGuidesWork
	case "yaml":
		return isConfiguration(block) || topic == "sources" // the latter in adapters/config
	case "go":
		return slices.Contains([]string{"chat", "go", "go-service", "transactions", "workers"}, topic) // internal/test/librarytest
	case "sql":
		return topic == "go-service" // internal/test/librarytest
	case "py":
		return topic == "python" || topic == "webhooks" // python/tests/test_guides.py
	case "json":
		return topic == "outbox" // cmd/internal/cli/outboxcmd
	case "text":
		hasCommand := regexp.MustCompile(`(?m)^(\$|tundish|make|git|gh|claude|codex|ssh|psql|curl) `).MatchString(block.body)
		return !hasCommand
	}
	return false
}

// isMarked reports whether a block's fence names something that it needs, and that the tests of the guides lack.
func isMarked(block fence) bool {
	_, need, _ := strings.Cut(block.kind, " needs ")
	return slices.Contains([]string{
		"a real agent", "a browser", "a clone of tundish", "a running program", "an earlier release", "an installation",
		"another machine", "cron", "ent", "GitHub", "launchd", "Litestream", "pgbouncer", "Prometheus", "Slack", "systemd",
	}, need)
}

func isConfiguration(block fence) bool { return strings.HasPrefix(block.body, "format: 1\n") }

func guidePages(t *testing.T) []string {
	t.Helper()
	pages, err := filepath.Glob("../../docs/guides/*.md")
	if err != nil || len(pages) < 5 {
		t.Fatalf("%d guides (%v)", len(pages), err)
	}
	return pages
}

func topicOf(page string) string { return strings.TrimSuffix(filepath.Base(page), ".md") }
