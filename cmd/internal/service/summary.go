package service

import (
	"cmp"
	"encoding/json"
	"strings"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/tasks"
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
	return humanize.OneLine(cmp.Or(subjectOf(payload), humanize.Payload(payload)), MaxSummary)
}

// ItemSummary is Summary for an item on a screen, where a task appears by its title.
func ItemSummary(item inbox.Item) string {
	if title, isTask := TaskTitle(item); isTask {
		return humanize.OneLine(title, MaxSummary)
	}
	return Summary(item.Payload)
}

// JobLine returns the escaped line by which a person recognizes a job that is to be cancelled: the title of a task, or
// else the beginning of its payload.
func JobLine(job inbox.Item) string {
	if _, isTask := TaskTitle(job); isTask {
		return domain.Escape(ItemSummary(job))
	}
	return humanize.Payload(job.Payload)
}

// TaskTitle returns the first line of an item that is a task of a checklist. A person knows the task by that line, and
// not by the instructions that follow it or the digests in its key (ASK-3.4). The title is not escaped.
func TaskTitle(item inbox.Item) (title string, isTask bool) {
	if _, isTask := tasks.KeyOf(item.Key); !isTask {
		return "", false
	}
	title, _, _ = strings.Cut(humanize.PayloadText(item.Payload, len(item.Payload)), "\n")
	return title, true
}

// subjectOf returns the title, the text or the webhook event of a JSON object, or "" if it has none.
func subjectOf(payload []byte) string {
	const maxSearchedBytes = 64 << 10
	var whole subject
	if len(payload) >= maxSearchedBytes || json.Unmarshal(payload, &whole) != nil {
		return ""
	}
	return cmp.Or(whole.text(), describeWebhook(payload))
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
