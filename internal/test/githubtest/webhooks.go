package githubtest

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"os"
	"testing"
)

// sampleWebhooks has a few invented payloads, in the format of the npm package @octokit/webhooks-examples.
//
//go:embed testdata/webhooks.json
var sampleWebhooks string

// Webhook is an event that GitHub sends.
type Webhook struct {
	Event   string
	Payload []byte // JSON on one line
}

// Webhooks returns our samples. Under make github, it returns GitHub's real examples instead, from the file that
// TUNDISH_GITHUB_WEBHOOKS names, and areReal is true.
func Webhooks(tb testing.TB) (all []Webhook, areReal bool) {
	tb.Helper()
	path := os.Getenv("TUNDISH_GITHUB_WEBHOOKS")
	if path == "" {
		return parseWebhooks(tb, []byte(sampleWebhooks)), false
	}

	text, err := os.ReadFile(path)
	if err != nil {
		tb.Fatal(err)
	}
	return parseWebhooks(tb, text), true
}

func parseWebhooks(tb testing.TB, text []byte) (all []Webhook) {
	tb.Helper()
	var events []struct {
		Name     string            `json:"name"`
		Examples []json.RawMessage `json:"examples"`
	}
	if err := json.Unmarshal(text, &events); err != nil {
		tb.Fatal(err)
	}

	for _, event := range events {
		for _, example := range event.Examples {
			var line bytes.Buffer
			if err := json.Compact(&line, example); err != nil {
				tb.Fatal(err)
			}
			all = append(all, Webhook{Event: event.Name, Payload: line.Bytes()})
		}
	}
	return all
}
