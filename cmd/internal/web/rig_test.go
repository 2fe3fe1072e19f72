package web

import (
	"context"
	"crypto/rand"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/app/outbox"
	"github.com/tundish-go/tundish/cmd/internal/netprogram"
	"github.com/tundish-go/tundish/cmd/internal/test/servicetest"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// noon is the time of most tests.
const noon = 1_797_505_200

// clock is a clock that only moves when a test says so.
type clock struct{ at atomic.Int64 }

func (c *clock) Now() time.Time {
	return time.Unix(c.at.Load(), 0).In(time.FixedZone("CET", 3600))
}
func (*clock) Elapsed() time.Duration { return time.Since(time.Unix(noon, 0)) }

// rig is a page on the reference store, and a browser that has signed in. Its pages wait for
// their snapshots however long that takes, unless a test resets minWait.
type rig struct {
	*testing.T
	clock  *clock
	store  *memory.Store
	inbox  *app.Internal
	prompt *outbox.Service
	page   *server
	url    string
	client *http.Client
	stop   context.CancelFunc
	// prompts has the ids of stopped prompts.
	prompts []string
	asked   atomic.Pointer[[]string] // paths, if it is set
}

func newRig(t *testing.T, change ...func(*netprogram.WebDeps)) *rig {
	t.Helper()
	r := &rig{T: t, clock: &clock{}, store: memory.New().Open()}
	r.clock.at.Store(noon)
	var err error
	svc := servicetest.Open(t, r.store, r.clock)
	r.inbox = svc.Inbox
	r.prompt, err = outbox.New(outbox.Options{Store: r.store, Clock: r.clock})
	r.must(err)
	deps := netprogram.WebDeps{
		Version: "1.2.3", Person: "ann", Database: "/home/ann/mail.db", Home: "/home/ann", Service: svc, Outbox: r.prompt,
		Now: r.clock.Now, Command: func(words ...string) string { return strings.Join(append([]string{"tundish"}, words...), " ") },
	}
	for _, c := range change {
		c(&deps)
	}
	ctx, stop := context.WithCancel(context.WithoutCancel(t.Context()))
	r.stop = stop
	r.page, err = newServer(ctx, deps, []byte(strings.Repeat("k", 52)), "token")
	r.must(err)
	r.page.snapshots.minWait, r.page.prompts.minWait = forever, forever
	handler := r.page.handler()
	served := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		if asked := r.asked.Load(); asked != nil {
			more := append(slices.Clone(*asked), q.URL.Path)
			r.asked.CompareAndSwap(asked, &more) // one page asks for one thing after the other
		}
		handler.ServeHTTP(w, q)
	}))
	t.Cleanup(func() { stop(); served.Close(); r.page.snapshots.wait(); r.page.prompts.wait() })
	r.url = served.URL
	r.client = &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	return r
}

func (r *rig) must(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

// ask sends a request with the cookie of a signed-in browser, and returns the answer.
func (r *rig) ask(method, path, body string, change ...func(*http.Request)) (int, string, http.Header) {
	r.Helper()
	request, err := http.NewRequestWithContext(r.Context(), method, r.url+path, strings.NewReader(body))
	r.must(err)
	request.AddCookie(r.page.guard.newCookie(request.URL.Host))
	if method == http.MethodPost {
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	for _, c := range change {
		c(request)
	}
	answer, err := r.client.Do(request)
	r.must(err)
	defer func() { _ = answer.Body.Close() }()
	text, err := io.ReadAll(answer.Body)
	r.must(err)
	return answer.StatusCode, string(text), answer.Header
}

// get is getWhole without the history, which still tells of what the other parts no longer show.
func (r *rig) get(path string) string {
	r.Helper()
	return regexp.MustCompile(`(?s)(<section id="history">).*?(</section>)`).ReplaceAllString(r.getWhole(path), "$1$2")
}

// getWhole returns a page that must be there, without the tokens of its forms, and without its templates, which a
// browser does not show.
func (r *rig) getWhole(path string) string {
	r.Helper()
	status, text, _ := r.ask(http.MethodGet, path, "")
	if status != http.StatusOK {
		r.Fatalf("%s: %d\n%s", path, status, text)
	}
	text = regexp.MustCompile(`(?s)<template .*?</template>`).ReplaceAllString(text, "")
	return regexp.MustCompile(`(name="once" value=")[A-Z0-9]+`).ReplaceAllString(text, "${1}ONCE")
}

// press submits a form, and returns the page to which it leads: a notice, a question or an error.
func (r *rig) press(action string, pairs ...string) string {
	r.Helper()
	status, text := r.post(action, pairs...)
	if status == http.StatusSeeOther {
		_, text, _ = r.ask(http.MethodGet, text, "")
	}
	return text
}

// click is press for the first form of a page whose button has a label.
func (r *rig) click(page, label string) string {
	r.Helper()
	form := regexp.MustCompile(`action="/do/(\w+)"[^>]*>((?:<input[^>]*>)*)<button>` + label + `</button>`).FindStringSubmatch(page)
	if form == nil {
		r.Fatalf("there is no button %q in\n%s", label, page)
	}
	var pairs []string
	for _, field := range regexp.MustCompile(`name="(\w+)" value="([^"]*)"`).FindAllStringSubmatch(form[2], -1) {
		pairs = append(pairs, field[1], strings.Replace(html.UnescapeString(field[2]), "ONCE", rand.Text(), 1))
	}
	return r.press(form[1], pairs...)
}

// post sends a form, and returns where it leads.
func (r *rig) post(action string, pairs ...string) (int, string) {
	r.Helper()
	values := url.Values{}
	for i := 0; i+1 < len(pairs); i += 2 {
		values.Add(pairs[i], pairs[i+1])
	}
	status, text, header := r.ask(http.MethodPost, "/do/"+action, values.Encode())
	if to := header.Get("Location"); to != "" {
		return status, to
	}
	return status, text
}

func (r *rig) send(from, to, text string) int64 {
	r.Helper()
	sent, err := r.inbox.Send(r.Context(), app.Send{From: from, To: to, Text: text})
	r.must(err)
	return sent.ID
}

// question sends a message whose sender waits for the answer.
func (r *rig) question(from, to, text string) app.Sent {
	r.Helper()
	sent, err := r.inbox.Send(r.Context(), app.Send{From: from, To: to, Text: text, Wait: 3600})
	r.must(err)
	return sent
}

func (r *rig) reply(id int64, text string) {
	r.Helper()
	_, err := r.inbox.Reply(r.Context(), app.Reply{Message: id, Text: text})
	r.must(err)
}

func (r *rig) publish(queue, key, payload string) int64 {
	r.Helper()
	m := app.Message{Queue: queue, Payload: []byte(payload)}
	if key != "" {
		m.Key = &key
	}
	done, err := r.inbox.Publish(r.Context(), m)
	r.must(err)
	return done.ID
}

func (r *rig) subscribe(name, who string, rules inbox.Rules) {
	r.Helper()
	_, err := r.inbox.Subscribe(r.Context(), app.Subscribe{Name: name, Subscriber: who, Rules: &rules})
	r.must(err)
}

func (r *rig) pull(subscription, who string) {
	r.Helper()
	_, err := r.inbox.Pull(r.Context(), app.Pull{Subscription: subscription, Subscriber: who, MaxBytes: 1 << 20}, io.Discard)
	r.must(err)
}

// stopped is a prompt that has stopped, and nobody knows whether it arrived.
func (r *rig) stopped(workspace, session, text string) {
	r.Helper()
	entry, err := r.prompt.Accept(r.Context(), workspace, session, "", "", text, nil)
	r.must(err)
	r.must(r.store.UpdateLane(r.Context(), entry.Lane(), func(w storage.LaneWriter) error {
		e := *entry
		e.Status, e.Reason, e.Unknown, e.LastError, e.Attempts, e.AttemptNo = outbox.StatusError, "no verifier", true, "read tcp 127.0.0.1: connection reset by peer", 1, 1
		return w.Put(e)
	}))
	r.prompts = append(r.prompts, entry.ID)
}

// village fills the inbox as that of a person with a few agents is.
func (r *rig) village() {
	r.Helper()
	at := func(minutes int64) { r.clock.at.Store(noon - 60*minutes) }
	one := inbox.DefaultRules("jobs")
	one.Share, one.Consume, one.MaxAttempts, one.Lease = inbox.One, inbox.OnAck, 1, 600
	at(3000)
	r.subscribe("github-ci", "fixer", inbox.DefaultRules("github"))
	r.subscribe("github-review", "reviewer", inbox.DefaultRules("github"))
	r.subscribe("jobs", "fixer", one)
	r.subscribe("alerts", "night-watch", inbox.DefaultRules("alerts"))
	for i := range int64(38) {
		at(1500 - 30*i)
		r.publish("github", "github:me/app", fmt.Sprintf(`{"title":"Build #%d on me/app@main passed","run":%d}`, 524+i, 30433000+i))
	}
	at(372)
	r.pull("github-review", "reviewer")
	r.publish("alerts", "disk", `{"text":"The disk of build-3 is 91 % full","host":"build-3"}`)
	at(200)
	r.publish("jobs", "", `{"name":"Renew the certificates of staging","by":"cron"}`)
	r.pull("jobs", "fixer")
	at(64)
	first := r.send("planner", "reviewer", "Please review feat/retention. I am unsure about the age limit when clocks disagree.")
	at(55)
	r.pull("mail:reviewer", "reviewer")
	r.reply(first, "LGTM, one nit: the limit counts from the publish, so say so in the help text.")
	r.pull("mail:planner", "planner")
	at(41)
	r.publish("github", "github:me/app", `{"title":"Build #562 on me/app@main failed: lint","run":30433642}`)
	r.publish("jobs", "", `{"name":"Write the release notes of 0.2","by":"ann"}`)
	r.pull("github-ci", "fixer")
	at(12)
	r.send("planner", "ann", "The tests need a key for the staging server. May I make one, or do you have it already?\n\nI go on with the docs meanwhile.")
	r.send("planner", "reviewer", "Done. May I merge?")
	r.stopped("web", "ses_1", "run the tests again")
	at(7)
	r.publish("deploys", "", `{"text":"staging is at 4f1c2ab"}`)
	at(2)
	r.pull("jobs", "fixer")
	r.send("fixer", "ann", "Build #562 fails since the linter was updated. I can pin the old version, or fix 14 places. Which one?")
	r.clock.at.Store(noon)
}
