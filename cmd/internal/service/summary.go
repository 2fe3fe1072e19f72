package service

import (
	"cmp"
	"encoding/json"
	"strings"

	"github.com/tundish-go/tundish/internal/lib/humanize"
)

// MaxSummary is the most bytes of text in a result of Summary.
const MaxSummary = 160

// subject holds the fields that may describe a JSON object. They have the type any, so that a value
// that is not a string is ignored instead of failing the decoding.
type subject struct {
	Title, Subject, Text, Message, Summary, Name, Body, Conclusion any
	DisplayTitle                                                   any `json:"display_title"`
	TagName                                                        any `json:"tag_name"`
}

func (s subject) text() string {
	return cmp.Or(stringOf(s.Title), stringOf(s.Subject), stringOf(s.DisplayTitle), stringOf(s.Text), stringOf(s.Message), stringOf(s.Summary), stringOf(s.Name), stringOf(s.Body), stringOf(s.TagName))
}

func stringOf(value any) string {
	text, _ := value.(string)
	return text
}

// subjectFields returns the fields of webhook payloads that may hold a subject, the most specific
// first.
func subjectFields() []string {
	return []string{
		"comment", "review", "pull_request", "issue", "workflow_run", "workflow_job", "check_run", "check_suite", "release", "head_commit",
		"object_attributes", "event",
	}
}

// Summary describes a payload in one line. It uses the payload's title or text, or else the webhook
// event, or else the beginning of the payload.
func Summary(payload []byte) string {
	line := ""
	if len(payload) < 64<<10 {
		var whole subject
		if json.Unmarshal(payload, &whole) == nil { // other payloads have no fields
			line = cmp.Or(whole.text(), describeWebhook(payload))
		}
	}
	if line == "" {
		line = humanize.Payload(payload)
	}
	return humanize.OneLine(line, MaxSummary)
}

// describeWebhook returns words such as "issue opened: Spelling error" for a webhook's payload, or
// "" for other payloads.
func describeWebhook(payload []byte) string {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(payload, &fields)
	var action, kind, ref string
	_ = json.Unmarshal(fields["action"], &action)
	_ = json.Unmarshal(fields["object_kind"], &kind) // GitLab's
	_ = json.Unmarshal(fields["ref"], &ref)

	about := ""
	for _, name := range subjectFields() {
		var part *subject
		if json.Unmarshal(fields[name], &part) != nil || part == nil {
			continue
		}
		if about == "" {
			about = strings.ReplaceAll(strings.Join([]string{cmp.Or(kind, name), action, stringOf(part.Conclusion)}, " "), "_", " ")
		}
		if text := part.text(); text != "" {
			return strings.TrimSpace(about) + ": " + text
		}
	}
	return cmp.Or(about, ref)
}
