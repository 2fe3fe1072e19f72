//go:build linux

package hosttest_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"
)

// reply is what the model says when it has nothing to call.
const reply = "The model has answered."

// errand begins the prompt of a subagent.
const errand = "An errand for a subagent"

// enough bounds the requests of one run: a hook that keeps a turn alive for ever
// would not end it.
const enough = 100

// call is a tool that the model wants to be run.
type call struct {
	id   string
	name string
	args map[string]any
}

// step is what the model does at a request that brings no new item.
type step struct {
	arrive string // the mail that arrives while the model thinks; empty: none
	calls  []call // none: it says reply
	fails  bool   // the API answers with an error

	reset   time.Time // the API refuses because of a usage limit, which ends then
	expired bool      // the API refuses the login

	reached chan struct{} // closed when the request has come
	after   chan struct{} // the model thinks until this is closed, or the host hangs up
}

// cue is a call that the model makes once, when it has read a text.
type cue struct {
	text string
	call func(read string) call
}

// question is what the model reads of a request, whoever's language that is in.
type question struct {
	Model  string
	Stream bool
	Tools  bool   // a request for a title has none
	User   string // what was said first, as JSON
	Length int    // how many messages the conversation has; only Gemini's API sets it
}

// dialect is an API of a language model.
type dialect struct {
	route  string // the end of the path
	read   func(body []byte) (question, error)
	answer func(w http.ResponseWriter, q question, calls []call)
	refuse func(w http.ResponseWriter, reset time.Time) // at a usage limit; nil: no test needs that
	expire func(w http.ResponseWriter)                  // for an expired login; nil likewise
}

// request is one that the model got.
type request struct {
	Path  string          `json:"path"`
	Agent int             `json:"agent,omitempty"` // its number among those with tools of the main agent
	Child bool            `json:"child,omitempty"`
	Limit bool            `json:"limit,omitempty"` // it was refused because of a usage limit or the login
	Body  json.RawMessage `json:"body"`
	at    time.Time
}

// model plays a language model.
type model struct {
	url     string
	deliver func(mail string)      // publishes
	ack     func(item string) call // the host's shell tool, acking
	settled chan struct{}          // closed when as many items as expected were acked and the model had its say

	mu       sync.Mutex
	steps    []step // of the main agent
	errands  []step // of a subagent
	cues     []cue
	worker   *worker           // does the jobs in the mail; nil: nobody
	guests   map[string]*model // they get the requests that have their key
	reset    time.Time         // until then, the usage limit is reached
	expired  bool              // the login has expired
	expected int
	letters  int // each allows one more request than enough
	acked    map[string]bool
	calls    int
	agents   int
	requests []request
}

func startModel(t *testing.T) *model {
	m := &model{guests: map[string]*model{}, acked: map[string]bool{}, settled: make(chan struct{})}
	server := httptest.NewServer(m)
	t.Cleanup(func() { server.CloseClientConnections(); server.Close() })
	m.url = server.URL
	return m
}

func (m *model) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	w.Header().Set("Content-Type", "application/json")
	for _, d := range []dialect{messages(), responses(), completions(), generate(true), generate(false)} {
		if r.Method != http.MethodPost || !strings.HasSuffix(r.URL.Path, d.route) {
			continue
		}
		q, err := d.read(body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		next := m.route(r.URL.Path+string(body)).decide(r.URL.Path, q, body)
		if next.after != nil {
			select {
			case <-next.after:
			case <-r.Context().Done():
			}
		}
		if !next.reset.IsZero() {
			d.refuse(w, next.reset)
			return
		}
		if next.expired {
			d.expire(w)
			return
		}
		if next.fails {
			http.Error(w, `{"error":{"message":"the model has had enough"}}`, http.StatusBadRequest)
			return
		}
		d.answer(w, q, next.calls)
		return
	}
	switch {
	case r.Method == http.MethodPost && (strings.HasSuffix(r.URL.Path, "/count_tokens") || strings.HasSuffix(r.URL.Path, ":countTokens")):
		fmt.Fprint(w, `{"input_tokens":10,"totalTokens":10}`)
	case r.Method == http.MethodGet && strings.HasSuffix(r.URL.Path, "/models"):
		fmt.Fprint(w, `{"data":[],"models":[]}`)
	default:
		http.Error(w, `{"error":{"message":"there is no such route"}}`, http.StatusNotFound)
	}
}

// guest adds a model for one conversation, whose requests have the key in their path or text.
func (m *model) guest() (key string, guest *model) {
	m.mu.Lock()
	defer m.mu.Unlock()
	key = fmt.Sprintf("conversation-%02d", len(m.guests))
	m.guests[key] = new(model)
	return key, m.guests[key]
}

func (m *model) route(request string) *model {
	m.mu.Lock()
	defer m.mu.Unlock()
	for key, guest := range m.guests {
		if strings.Contains(request, key) {
			return guest
		}
	}
	return m
}

// decide says what the model does next. An item that it has not seen before is acked at
// once. Mail that is to arrive has arrived before the host gets its answer.
func (m *model) decide(path string, q question, body []byte) (next step) {
	m.mu.Lock()
	defer m.mu.Unlock()
	child := strings.Contains(q.User, errand)
	seen := request{Path: path, Child: child, Body: body, at: time.Now()}
	if seen.Limit = q.Tools && (m.expired || seen.at.Before(m.reset)); seen.Limit {
		m.requests = append(m.requests, seen)
		return step{reset: m.reset, expired: m.expired}
	}
	if q.Tools && !child {
		m.agents++
		seen.Agent = m.agents
	}
	m.requests = append(m.requests, seen)
	if tired := len(m.requests) > enough+m.letters; tired || !q.Tools {
		return step{fails: tired}
	}
	var calls []call
	if len(m.cues) > 0 && strings.Contains(seen.text(), m.cues[0].text) {
		calls, m.cues = []call{m.cues[0].call(seen.text())}, m.cues[1:]
	}
	if c, ok := m.worker.next(seen); ok {
		calls = append(calls, m.numbered(c))
	}
	for _, item := range items(body) {
		if !m.acked[item] {
			m.acked[item] = true
			calls = append(calls, m.numbered(m.ack(item)))
		}
	}
	if len(calls) > 0 {
		return step{calls: calls}
	}
	steps := &m.steps
	if child {
		steps = &m.errands
	}
	if len(*steps) > 0 {
		next, *steps = (*steps)[0], (*steps)[1:]
	}
	if next.arrive != "" {
		m.deliver(next.arrive)
	}
	for _, c := range next.calls {
		calls = append(calls, m.numbered(c))
	}
	if len(calls) == 0 && !child && len(m.acked) >= m.expected && m.expected > 0 {
		m.expected = 0
		close(m.settled)
	}
	if next.reached != nil {
		close(next.reached)
	}
	next.calls = calls
	return next
}

func (m *model) numbered(c call) call {
	m.calls++
	c.id = fmt.Sprintf("call_%d", m.calls)
	return c
}

// items finds the ids in the tags of items of the queue.
func items(body []byte) (ids []string) {
	for _, found := range regexp.MustCompile(`\[`+queue+`#(\d+)\]`).FindAllSubmatch(body, -1) {
		ids = append(ids, string(found[1]))
	}
	return ids
}

// heard are the requests so far.
func (m *model) heard() []request {
	m.mu.Lock()
	defer m.mu.Unlock()
	return append([]request(nil), m.requests...)
}

// object is an object of JSON.
type object = map[string]any

// say writes a value, or as a stream of server-sent events several; each event has
// its type for a name where it has one.
func say(w http.ResponseWriter, stream bool, values ...any) {
	if stream {
		w.Header().Set("Content-Type", "text/event-stream")
	}
	for _, value := range values {
		content, err := json.Marshal(value)
		if err != nil {
			panic(err)
		}
		if !stream {
			w.Write(content)
			return
		}
		if o, ok := value.(object); ok && o["type"] != nil {
			fmt.Fprintf(w, "event: %v\n", o["type"])
		}
		fmt.Fprintf(w, "data: %s\n\n", content)
	}
}

// compact is a value as JSON in a string.
func compact(value any) string {
	content, err := json.Marshal(value)
	if err != nil {
		panic(err)
	}
	return string(content)
}
