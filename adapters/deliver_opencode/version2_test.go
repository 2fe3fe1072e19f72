package deliveropencode

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/tundish-go/tundish/domain/outbox"
)

const (
	theInput    = "msg_0000003e80004a1b2c3d4e5f60"
	theSession2 = "/api/session/" + theSession
	thePrompt2  = `prompt {"id":"` + theInput + `","text":"hello"}`
)

func anEntry2() outbox.Entry {
	entry := anEntry()
	entry.Text, entry.AcceptedAt = "hello", time.UnixMilli(1000)
	return entry
}

func shown(id string) page { return page{200, `{"data":{"id":"` + id + `"}}`} }

// startVersion2 plays version 2, with some answers changed. Their keys are paths below the
// session. posts gets the last word of the path and the body of each post.
func startVersion2(t *testing.T, changed map[string]page) (d *Deliverer, posts *[]string) {
	pages := map[string]page{
		"/api/info":             {200, `{"version":"2.2.5"}`},
		theSession2:             {200, `{"data":{"id":"ses_1","agent":"plan","model":{"providerID":"p","id":"m","variant":"high"}}}`},
		theSession2 + "/inbox":  {200, `{"data":[{"id":"msg_other"}]}`},
		theSession2 + "/model":  {204, ""},
		theSession2 + "/prompt": shown(theInput),
	}
	for path, p := range changed {
		pages[theSession2+path] = p
	}
	posts = new([]string)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); r.Method == http.MethodPost {
			*posts = append(*posts, strings.TrimPrefix(r.URL.Path, theSession2+"/")+" "+string(body))
		}
		p, ok := pages[r.URL.Path]
		if !strings.HasPrefix(r.URL.Path, "/api/") {
			p = page{200, "<!doctype html>"}
		} else if !ok {
			p = page{404, `{"message":"not found"}`}
		}
		w.WriteHeader(p.status)
		_, _ = io.WriteString(w, p.body)
	}))
	t.Cleanup(server.Close)
	return mustDeliverer(t, server.URL, Options{}), posts
}

// Rules: OUT-15.20
func TestVersion2GetsTheSameIDWithEverySend(t *testing.T) {
	d, posts := startVersion2(t, nil)
	entry := anEntry2()
	for range 2 {
		entry.Status = outbox.StatusPending
		entry.PeerID = d.PeerID(entry, time.Now())
		outcome(t, d.Deliver(t.Context(), sendOf(entry)), outbox.Delivered)
	}
	if diff := cmp.Diff([]string{thePrompt2, thePrompt2}, *posts); diff != "" {
		t.Error(diff)
	}
}

// Rules: OUT-15.19
func TestVersion2SwitchesTheModelOnlyWhenAsked(t *testing.T) {
	const change = `model {"model":{"providerID":"p","id":"n"}}`
	for _, test := range []struct {
		model  string
		answer page
		posts  []string
		want   outbox.Outcome
	}{
		{`"p/m"`, page{204, ""}, []string{thePrompt2}, outbox.Delivered},
		{`{"providerID":"p","modelID":"n"}`, page{204, ""}, []string{change, thePrompt2}, outbox.Delivered},
		{`"p/n"`, page{500, ""}, []string{change}, outbox.TransientOutcome},
		{`"p/n"`, page{400, ""}, []string{change}, outbox.PointlessOutcome},
	} {
		d, posts := startVersion2(t, map[string]page{"/model": test.answer})
		entry := anEntry2()
		entry.Model = json.RawMessage(test.model)
		outcome(t, d.Deliver(t.Context(), sendOf(entry)), test.want)
		if diff := cmp.Diff(test.posts, *posts); diff != "" {
			t.Errorf("%s: %s", test.model, diff)
		}
	}
}

// Rules: OUT-15.14, OUT-15.20
func TestVersion2HasAPromptOnlyIfItsAnswerShowsIt(t *testing.T) {
	for _, answer := range []page{{200, "<html>"}, shown("msg_other"), {204, ""}, {504, ""}} {
		d, _ := startVersion2(t, map[string]page{"/prompt": answer})
		outcome(t, d.Deliver(t.Context(), sendOf(anEntry2())), outbox.UnknownOutcome)
	}
	d, _ := startVersion2(t, map[string]page{"/prompt": {400, `{"message":"because of that"}`}})
	err := d.Deliver(t.Context(), sendOf(anEntry2()))
	if outcome(t, err, outbox.PointlessOutcome); err == nil || !strings.Contains(err.Error(), "because of that") {
		t.Errorf("%v does not tell why", err)
	}
}

// Rules: OUT-15.13, OUT-15.20
func TestVersion2IsSearchedInItsInboxAndItsMessages(t *testing.T) {
	for name, test := range map[string]struct {
		pages map[string]page
		want  outbox.Verdict
	}{
		"waiting":           {map[string]page{"/inbox": {200, `{"data":[{"id":"` + theInput + `"}]}`}}, isThere},
		"a message":         {map[string]page{"/message/" + theInput: shown(theInput)}, isThere},
		"before an upgrade": {map[string]page{"/message/" + theMessage: shown(theMessage)}, isThere},
		"nowhere":           {nil, isNot},
		"the inbox fails":   {map[string]page{"/inbox": {500, ""}}, unclear},
		"the message fails": {map[string]page{"/message/" + theInput: {500, ""}}, unclear},
		"no session":        {map[string]page{"": missing()}, unclear},
	} {
		d, posts := startVersion2(t, test.pages)
		_, _ = d.Verify(t.Context(), anEntry2())
		d.now = func() time.Time { return time.Now().Add(outbox.AbsentGap) }
		if got, err := d.Verify(t.Context(), anEntry2()); got != test.want || len(*posts) > 0 {
			t.Errorf("%s: verdict %d (%v) after the posts %q, want %d", name, got, err, *posts, test.want)
		}
	}
}
