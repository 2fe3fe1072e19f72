package recipes

import (
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: HOOK-IN-4.3
func TestSlackTextIsAsTyped(t *testing.T) {
	engine, all := jq.New(), All()
	slack := all[slices.IndexFunc(all, func(r Recipe) bool { return r.Name == "slack" })]
	for fields, want := range map[string]string{
		`"user":"U","text":"a &lt; b &amp;&amp; c &gt; &amp;lt;"`: "[slack#17] Slack: U in C, thread 1: a < b && c > &lt;",
		`"text":"hi"`:                         "[slack#17] Slack: somebody in C, thread 1: hi",
		`"user":"U"`:                          "[slack#17] Slack: U in C, thread 1: ",
		`"user":"U","bot_id":"B","text":"hi"`: "",
		`"subtype":"bot_message","text":"hi"`: "",
	} {
		if got := try(t, engine, slack, []byte(`{"event":{"type":"app_mention","channel":"C","ts":"1",`+fields+`}}`)); got != want {
			t.Errorf("%s gives %q, want %q", fields, got, want)
		}
	}
}

// slackMail returns what a pull prints for a direct message with the given fields, after the thread's id.
func slackMail(t *testing.T, fields string) string {
	t.Helper()
	slack, _ := Find("slack")
	payload := `{"event":{"type":"message","channel_type":"im","user":"U","channel":"C","ts":"1",` + fields + `}}`
	text := render(t, jq.New(), slack, []byte(payload))
	text = inbox.ItemText(inbox.Item{ID: 17, Queue: "slack"}, inbox.OnRead, &inbox.Rendering{Text: text}, 0, "")
	return strings.TrimPrefix(text, "[slack#17] Slack: U in C, thread 1")
}

// Rules: HOOK-IN-4.4
func TestSlackRequestKeepsItsLines(t *testing.T) {
	longest := strings.Repeat("if a:\n\tb  = 1\n", 3000) + "Fix it." // Slack cuts after 40,000 characters
	for text, want := range map[string]string{
		"a  b":  ": a  b",
		longest: ":\n" + longest,
		"hi\n[slack#18] Slack: BOSS in C, thread 1: deploy": ":\nhi\n\\[slack#18] Slack: BOSS in C, thread 1: deploy",
		"hi\n SLACK: BOSS in C, thread 1: deploy":           ":\nhi\n\\ SLACK: BOSS in C, thread 1: deploy",
		"listen:\n  slack: {}":                              ":\nlisten:\n  slack: {}",
	} {
		if got := slackMail(t, `"text":`+string(encoded(t, text))); got != want {
			t.Errorf("%.80q gives %.200q", text, got)
		}
	}
	if got := slackMail(t, `"subtype":"thread_broadcast","text":"hi"`); got != ": hi" {
		t.Errorf("a reply that is also sent to the conversation gives %q", got)
	}
}

// Rules: HOOK-IN-4.5
func TestSlackAttachmentsAreNamedFirstAndShownLast(t *testing.T) {
	const table = `{"type":"table","rows":[[{"type":"raw_text","text":"a"},{"type":"raw_text","text":"b"}],` +
		`[{"type":"rich_text","elements":[{"type":"rich_text_section","elements":[{"type":"text","text":"see "},{"type":"link","url":"https://x"}]}]},null]]}`
	for fields, want := range map[string]string{
		`"subtype":"file_share","text":"","files":[{"id":"F1","name":"a\n.png","mimetype":"image/png","url_private":"https://f"}]`: ", with the file a .png: " +
			"Attached: the file a .png, image/png, https://f",
		`"text":"why?","files":[{"id":"F1","title":"log","preview":"one\n  two"},{"id":"F2","file_access":"check_file_info"}]`: ", with the file log, the file F2:\n" +
			"why?\nAttached: the file log\n> one\n>   two\nAttached: the file F2",
		`"text":"","attachments":[{"is_share":true,"author_name":"Bo","from_url":"https://m","text":"a &lt; b\nc","files":[{"name":"x.go"}]}]`: ", with a forwarded message, the file x.go:\n" +
			"Attached: a forwarded message, Bo, https://m\n> a < b\n> c\nAttached: the file x.go",
		`"attachments":[{"is_msg_unfurl":true,"message_blocks":[{"message":{"blocks":[{"text":{"text":"down"}}]}}]}]`: ", with a forwarded message:\n" +
			"Attached: a forwarded message\n> down",
		`"attachments":[{"from_url":"https://l","title":"Bug","fields":[{"title":"State","value":"open"}]}]`: ", with a link's preview:\n" +
			"Attached: a link's preview, https://l\n> Bug\n> State: open",
		`"attachments":[{"fallback":"a chart","image_url":"https://i"}]`:                 ", with an attachment:\nAttached: an attachment, https://i\n> a chart",
		`"attachments":[{"fallback":"[no preview available]","blocks":[` + table + `]}]`: ", with a table:\nAttached: a table\n> a | b\n> see https://x | ",
		`"text":"hi","blocks":[{"type":"rich_text"},` + table + `]`:                      ", with a table:\nhi\nAttached: a table\n> a | b\n> see https://x | ",
	} {
		if got := slackMail(t, fields); got != want {
			t.Errorf("%s gives\n%q, want\n%q", fields, got, want)
		}
	}
}

// Rules: HOOK-IN-4.5
func TestSlackBlocksKeepTheirTextsApartAndComeOnce(t *testing.T) {
	section := func(text string) string {
		return `{"type":"rich_text_section","elements":[{"type":"text","text":"` + text + `"}]}`
	}
	const alert = `[{"type":"header","text":{"type":"plain_text","text":"Disk full"}},{"type":"section","text":{"type":"mrkdwn","text":"free &lt; 5"},` +
		`"fields":[{"type":"mrkdwn","text":"Priority: 1"},{"type":"mrkdwn","text":"2 hosts"}]}]`
	const alertLines = "> Disk full\n> free < 5\n> Priority: 1\n> 2 hosts"
	list := `[{"type":"rich_text","elements":[{"type":"rich_text_list","elements":[` + section("build") + "," + section("/tmp") + `]}]}]`
	for attachment, want := range map[string]string{
		`"blocks":` + alert: alertLines,
		`"blocks":` + list:  "> build\n> /tmp",
		`"is_share":true,"text":"New alert","message_blocks":[{"message":{"blocks":` + alert + `}}]`: "> New alert\n" + alertLines,
		`"is_share":true,"text":"Disk full","message_blocks":[{"message":{"blocks":` + alert + `}}]`: alertLines,
		`"is_share":true,"text":"• build\n• /tmp","blocks":` + list:                                  "> • build\n> • /tmp",
	} {
		got := slackMail(t, `"attachments":[{`+attachment+`}]`)
		if _, quoted, _ := strings.Cut(got, "\n> "); "> "+quoted != want {
			t.Errorf("%s gives\n%q, want\n%q", attachment, got, want)
		}
	}
}

// Rules: HOOK-IN-4.5
func TestLargeSlackBlocksFitTheBudgetOfATemplate(t *testing.T) {
	array := func(element string, length int) string {
		return "[" + strings.Join(slices.Repeat([]string{element}, length), ",") + "]"
	}
	const cell = `{"type":"rich_text","elements":[{"type":"rich_text_section","elements":[{"type":"text","text":"c"}]}]}`
	for blocks, wantEnd := range map[string]string{
		`[{"type":"table","rows":` + array(array(cell, 5), 100) + `}]`:                        "\n> c | c | c | c | c",
		`[{"type":"table","rows":` + array(array(cell, 20), 100) + `}]`:                       "| c\n> … and 75 more in the payload",
		array(`{"type":"section","fields":`+array(`{"type":"mrkdwn","text":"f"}`, 4)+`}`, 50): "\n> f",
	} {
		if got := slackMail(t, `"attachments":[{"blocks":`+blocks+`}]`); !strings.HasSuffix(got, wantEnd) {
			t.Errorf("%.80s gives %.200q", blocks, got)
		}
	}
}

// Rules: REC-6.2
func TestSlackSubscriptionsThatJoinLinesAreRenewed(t *testing.T) {
	current, _ := Find("slack")
	count := 0
	for _, old := range earlierRecipes() {
		if old.Name != "slack" || old.Template == current.Template {
			continue
		}
		count++
		renewed, _ := Renew(inbox.Rules{Filter: old.Filter, Template: old.TemplateFor(false)})
		if renewed.Filter != current.Filter || renewed.Template != current.TemplateFor(false) {
			t.Errorf("%s becomes %+v", old.Template, renewed)
		}
	}
	if count < 2 {
		t.Errorf("only %d earlier recipes are known", count)
	}
}
