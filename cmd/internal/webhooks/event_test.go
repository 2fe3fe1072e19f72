package webhooks

import (
	"io"
	"net/http"
	"net/url"
	"testing"
	"testing/iotest"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/netprogram"
)

// Rules: HOOK-IN-1.4, IN-1.1
func TestGitHubMaySendJSONOrAForm(t *testing.T) {
	const event, form = `{"repository":{"full_name":"me/app"},"text":"a+b & ü"}`, "application/x-www-form-urlencoded"
	for _, test := range []struct {
		kind, body string
		unsigned   bool
		want       int
	}{
		{form, "payload=" + url.QueryEscape(event), false, http.StatusOK},
		{form, "payload=" + url.QueryEscape(event), true, http.StatusUnauthorized},
		{form, event, false, http.StatusUnsupportedMediaType},
		{"application/json; charset=utf-8", "\uFEFF" + event, false, http.StatusOK},
	} {
		s, r := newSite(t), post("github", []byte(test.body))
		r.Header.Set("Content-Type", test.kind)
		if test.unsigned {
			r.Header.Del("X-Hub-Signature-256")
		}
		status, answer := s.send(r)
		items := s.items("github")
		if status != test.want || (len(items) == 1) != (status == http.StatusOK) {
			t.Errorf("%+v: %d %q, and %d items", test, status, answer, len(items))
		}
		for _, item := range items {
			if string(item.Payload) != event || item.Key == nil || *item.Key != "github:me/app" {
				t.Errorf("%+v is stored as %s", test, item.JSON())
			}
		}
	}
}

func TestKeyAndDedupeIDComeFromTheSendersOwnFields(t *testing.T) {
	const wrongKinds = `{"repository":"me/app","project":{"path_with_namespace":7},"event":[],"event_id":1}`
	const all = `{"nested":{"repository":{"full_name":"no"}},"repository":{"full_name":"me/\u0061pp"},` +
		`"project":{"path_with_namespace":"we/app"},"event":{"channel":"C1"},"event_id":"E1"}`

	for _, test := range []struct{ sender, body, key, dedupe string }{
		{"github", all, "github:me/app", digestOf([]byte(all))},
		{"gitlab", all, "gitlab:we/app", digestOf([]byte(all))},
		{"slack", all, "slack:C1", "E1"},
		{"json", all, "", ""},
		{"github", wrongKinds, "", digestOf([]byte(wrongKinds))},
		{"gitlab", wrongKinds, "", digestOf([]byte(wrongKinds))},
		{"slack", wrongKinds, "", digestOf([]byte(wrongKinds))},
		{"github", "[1]", "", digestOf([]byte("[1]"))},
	} {
		message, _, err := messageOf(netprogram.Webhook{Sender: test.sender}, http.Header{}, []byte(test.body), false)
		key := ""
		if message.Key != nil {
			key = *message.Key
		}
		if err != nil || key != test.key || message.Dedupe != test.dedupe {
			t.Errorf("%+v has the key %q and the dedupe id %q (%v)", test, key, message.Dedupe, err)
		}
	}
}

// Rules: IN-2.1
func TestLongEventIsNotRead(t *testing.T) {
	r := post("json", nil)
	r.ContentLength, r.Body = app.MaxPayloadBytes+1, io.NopCloser(iotest.ErrReader(io.ErrUnexpectedEOF))
	if status, answer := newSite(t).send(r); status != http.StatusRequestEntityTooLarge {
		t.Errorf("%d %q", status, answer)
	}
}

func FuzzFormJSON(f *testing.F) {
	f.Add(`{"a":"b+c&d=%"}`)
	f.Add("payload=%7B&payload")
	f.Fuzz(func(t *testing.T, text string) {
		if got, err := formJSON("github", []byte("payload="+url.QueryEscape(text))); string(got) != text || (err != nil) != (text == "") {
			t.Errorf("%q became %q, %v", text, got, err)
		}
		if got, err := formJSON("slack", []byte(text)); (err != nil) != (len(got) == 0) {
			t.Errorf("the form %q gives %q, %v", text, got, err)
		}
	})
}
