package webhooks

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/netprogram"
	"github.com/tundish-go/tundish/cmd/internal/recipes"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/cmd/internal/test/servicetest"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/githubtest"
	"github.com/tundish-go/tundish/ports"
)

const secret = "s3cret"

// site is a receiver on the reference store.
type site struct {
	*testing.T
	inbox *app.Internal
	deps  netprogram.ListenDeps
	http.Handler
}

func newSite(t *testing.T) *site {
	t.Helper()
	svc := servicetest.Open(t, memory.New().Open(), ports.SystemClock())
	s := &site{T: t, inbox: svc.Inbox}
	s.deps = netprogram.ListenDeps{Publish: svc.Publish, Now: time.Now, Note: t.Logf, Hosts: []string{"hooks.example.com"}}
	for _, sender := range []string{"github", "gitlab", "slack", "json"} {
		s.deps.Webhooks = append(s.deps.Webhooks, netprogram.Webhook{Sender: sender, Queue: sender, Secret: secret})
	}
	s.Handler = handler(s.deps)
	return s
}

// post signs a body as its sender does.
func post(sender string, body []byte) *http.Request {
	r := httptest.NewRequest(http.MethodPost, "http://127.0.0.1:7718/"+sender, bytes.NewReader(body))
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("X-Hub-Signature-256", "sha256="+hex.EncodeToString(sign([]byte(secret), "", body)))
	r.Header.Set("X-Gitlab-Token", secret)
	at := strconv.FormatInt(time.Now().Unix(), 10)
	r.Header.Set("X-Slack-Request-Timestamp", at)
	r.Header.Set("X-Slack-Signature", "v0="+hex.EncodeToString(sign([]byte(secret), "v0:"+at+":", body)))
	r.Header.Set("Authorization", "bearer "+secret)
	return r
}

func (s *site) send(r *http.Request) (status int, answer string) {
	w := httptest.NewRecorder()
	s.ServeHTTP(w, r)
	return w.Code, w.Body.String()
}

func (s *site) items(queue string) (all []app.ItemView) {
	s.Helper()
	err := s.inbox.List(s.Context(), app.List{Queue: queue, Limit: 1000}, func(item app.ItemView) error {
		all = append(all, item)
		return nil
	})
	if err != nil {
		s.Fatal(err)
	}
	return all
}

// Each event of GitHub becomes one item, however often it is sent.
// Rules: HOOK-IN-1.1, HOOK-IN-2.3, HOOK-IN-4.1
func TestEachGitHubWebhookBecomesOneItem(t *testing.T) {
	events, areReal := githubtest.Webhooks(t)
	minItems := 10
	if areReal {
		minItems = 300
	}

	s := newSite(t)
	var keys []string
	ids := map[string]string{}
	for _, event := range events {
		status, id := s.send(post("github", event.Payload))
		if again, same := s.send(post("github", event.Payload)); status != http.StatusOK || again != status || same != id {
			t.Fatalf("%d %q, and then %d %q", status, id, again, same)
		}
		if ids[string(event.Payload)] == "" {
			var about struct{ Repository map[string]any }
			if err := json.Unmarshal(event.Payload, &about); err != nil {
				t.Fatal(err)
			}
			keys = append(keys, fmt.Sprint("github:", about.Repository["full_name"]))
		}
		ids[string(event.Payload)] = id
	}
	items := s.items("github")
	if len(items) != len(ids) || len(items) < minItems {
		t.Fatalf("%d items for %d events", len(items), len(ids))
	}
	for i, item := range items {
		if key := item.Key; key == nil && keys[i] != "github:<nil>" || key != nil && *key != keys[i] {
			t.Errorf("item %d: %v, want %s", item.ID, key, keys[i])
		}
	}
}

// Rules: HOOK-IN-4.2
func TestRecipesWorkWithReceivedEvents(t *testing.T) {
	s := newSite(t)
	for _, r := range recipes.All() {
		if r.Queue == "jobs" || r.Queue == "github-watch" { // no webhook sends these
			continue
		}
		rules := inbox.DefaultRules(r.Queue)
		rules.Filter, rules.Template = r.Filter, r.TemplateFor(false)
		if _, err := s.inbox.Subscribe(t.Context(), app.Subscribe{Name: r.Name, Subscriber: "me", Rules: &rules}); err != nil {
			t.Fatal(err)
		}
		if status, answer := s.send(post(r.Queue, r.Sample)); status != http.StatusOK {
			t.Fatalf("%s: %d %s", r.Name, status, answer)
		}
		var out bytes.Buffer
		if _, err := s.inbox.Pull(t.Context(), app.Pull{Subscription: r.Name, Subscriber: "me"}, &out); err != nil || !strings.Contains(out.String(), "\n["+r.Queue+"#") {
			t.Errorf("%s: %v\n%s", r.Name, err, &out)
		}
	}
}

// Rules: HOOK-IN-3.2
func TestBadRequestsAreRefused(t *testing.T) {
	s := newSite(t)
	for name, test := range map[string]struct {
		change func(*http.Request)
		status int
	}{
		"nothing wrong":      {func(*http.Request) {}, 200},
		"a configured host":  {func(r *http.Request) { r.Host = "Hooks.example.com:443" }, 200},
		"another host":       {func(r *http.Request) { r.Host = "evil.example:7718" }, 421},
		"a foreign web page": {func(r *http.Request) { r.Header.Set("Origin", "http://evil.example") }, 403},
		"a browser":          {func(r *http.Request) { r.Header.Set("Sec-Fetch-Site", "cross-site") }, 403},
		"a form":             {func(r *http.Request) { r.Header.Set("Content-Type", "application/x-www-form-urlencoded") }, 415},
		"no content type":    {func(r *http.Request) { r.Header.Del("Content-Type") }, 415},
		"no token":           {func(r *http.Request) { r.Header.Del("Authorization") }, 401},
		"another path":       {func(r *http.Request) { r.URL.Path = "/jsonp" }, 404},
		"another method":     {func(r *http.Request) { r.Method = http.MethodPut }, 404},
	} {
		r := post("json", []byte(`{}`))
		test.change(r)
		if status, answer := s.send(r); status != test.status {
			t.Errorf("%s: %d %s", name, status, answer)
		}
	}
	for body, want := range map[string]int{"{": 400, "": 400, `"` + strings.Repeat("x", app.MaxPayloadBytes) + `"`: 413} {
		if status, answer := s.send(post("json", []byte(body))); status != want {
			t.Errorf("%.9q: %d %s", body, status, answer)
		}
	}
	if n := len(s.items("json")); n != 2 {
		t.Errorf("%d items are stored", n)
	}
}

// Slack asks whether the address is right, and sends forms for commands and buttons.
// Rules: HOOK-IN-1.3
func TestSlackChallengesAndFormsAreHandled(t *testing.T) {
	s := newSite(t)
	if status, answer := s.send(post("slack", []byte(`{"type":"url_verification","challenge":"3eZb"}`))); status != http.StatusOK || answer != "3eZb" {
		t.Errorf("%d %q", status, answer)
	}
	for _, form := range []string{"command=%2Ffix&text=the+build", "payload=%7B%22type%22%3A%22block_actions%22%7D"} {
		r := post("slack", []byte(form))
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		if status, answer := s.send(r); status != http.StatusOK || answer != "" {
			t.Errorf("%d %q", status, answer)
		}
	}
	var got []string
	for _, item := range s.items("slack") {
		got = append(got, string(item.Payload))
	}
	if want := `{"command":"/fix","text":"the build"} {"type":"block_actions"}`; strings.Join(got, " ") != want {
		t.Errorf("%s, want %s", got, want)
	}
}

// Rules: HOOK-IN-2.3
func TestEventSentAgainIsStoredOnce(t *testing.T) {
	s := newSite(t)
	for _, test := range []struct{ sender, body, header, id string }{
		{"gitlab", `{"object_kind":"push"}`, "Idempotency-Key", "1"},
		{"gitlab", `{"object_kind":"push"}`, "Idempotency-Key", "2"},
		{"gitlab", `{"object_kind":"tag_push"}`, "", ""},
		{"slack", `{"event_id":"Ev1"}`, "X-Slack-Retry-Num", "1"},
		{"slack", `{"event_id":"Ev2"}`, "", ""},
		{"json", `{}`, "Idempotency-Key", "1"},
		{"json", `{}`, "Idempotency-Key", "2"},
	} {
		before := len(s.items(test.sender))
		for range 2 {
			r := post(test.sender, []byte(test.body))
			r.Header.Set(test.header, test.id)
			if status, answer := s.send(r); status != http.StatusOK {
				t.Errorf("%+v: %d %s", test, status, answer)
			}
		}
		if n := len(s.items(test.sender)) - before; n != 1 {
			t.Errorf("%+v is stored %d times", test, n)
		}
	}
}

// waiting is a body that does not come.
type waiting struct {
	begun *atomic.Int32
	end   chan struct{}
}

func (w waiting) Read([]byte) (int, error) {
	w.begun.Add(1)
	<-w.end
	return 0, io.EOF
}

// Senders who have proven nothing cannot fill the memory.
// Rules: HOOK-IN-3.3
func TestManyLargeBodiesCannotFillTheMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newSite(t)
		body := waiting{new(atomic.Int32), make(chan struct{})}
		for range 4 * maxLargeReads {
			r := post("github", nil)
			r.Body, r.ContentLength = io.NopCloser(body), -1
			go s.send(r)
		}
		synctest.Wait()
		if n := body.begun.Load(); n != maxLargeReads {
			t.Errorf("%d events are read at the same time", n)
		}
		if status, answer := s.send(post("github", []byte("{}"))); status != http.StatusOK {
			t.Errorf("a small event meanwhile: %d %s", status, answer)
		}
		close(body.end)
		synctest.Wait()
		if n := body.begun.Load(); n != 4*maxLargeReads {
			t.Errorf("only %d events are read in the end", n)
		}
	})
}

// An event is stored although its sender hangs up and the receiver is stopped.
// Rules: HOOK-IN-1.2
func TestEventIsStoredThoughItsSenderHangsUp(t *testing.T) {
	s := newSite(t)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	request, hangUp := context.WithCancel(t.Context())
	defer hangUp()
	publish, left := s.deps.Publish, make(chan struct{})
	s.deps.Address = "127.0.0.1:0"
	s.deps.Publish = func(ctx context.Context, message app.Message) (service.Published, error) {
		hangUp()
		stop()
		<-left
		return publish(ctx, message)
	}
	s.deps.Ready = func(address string) {
		go func() {
			defer close(left)
			r, err := http.NewRequestWithContext(request, http.MethodPost, "http://"+address+"/json", strings.NewReader("1"))
			if err != nil {
				t.Error(err)
				return
			}
			r.Header = post("json", []byte("1")).Header
			if answer, err := http.DefaultClient.Do(r); err == nil {
				t.Errorf("%s, before the item was stored", answer.Status)
				_ = answer.Body.Close()
			}
		}()
	}
	if err := Serve(ctx, s.deps); err != nil {
		t.Error(err)
	}
	if n := len(s.items("json")); n != 1 {
		t.Errorf("%d items are stored", n)
	}
}

// Rules: HOOK-IN-1.2
func TestUnstoredEventGetsAnErrorStatus(t *testing.T) {
	s := newSite(t)
	s.deps.Publish = func(context.Context, app.Message) (service.Published, error) {
		return service.Published{}, errors.New("the disk is full")
	}
	s.Handler = handler(s.deps)
	if status, answer := s.send(post("json", []byte("1"))); status != http.StatusServiceUnavailable || strings.Contains(answer, "disk") {
		t.Errorf("%d %s", status, answer)
	}
}
