package recipes

import (
	"slices"
	"testing"

	"github.com/tundish-go/tundish/adapters/jq"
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
