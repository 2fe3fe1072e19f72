package app_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

const unixNow = 1_800_000_000

// Rules: IN-3.2
func TestEachCallRefusesAUnixTimeAsADuration(t *testing.T) {
	const seconds = unixNow + 600
	ctx, when, length := t.Context(), inbox.When{In: seconds}, seconds*time.Second
	publish := func(m app.Message) func(*house) error {
		m.Queue, m.Payload = "q", []byte("1")
		return func(h *house) error { return errorOf(h.Publish(ctx, m)) }
	}
	send := func(s app.Send) func(*house) error {
		s.From, s.To, s.Text = "a", "b", "hello"
		return func(h *house) error { return errorOf(h.Send(ctx, s)) }
	}
	consume := func(c app.Consumer) func(*house) error {
		c.Subscription, c.Queue = "s", "q"
		return func(h *house) error { return h.Consume(ctx, c, succeed) }
	}
	for name, call := range map[string]func(*house) error{
		"publish later":      publish(app.Message{Release: when}),
		"publish and expire": publish(app.Message{Expires: when}),
		"send later":         send(app.Send{Release: when}),
		"send and wait":      send(app.Send{Wait: seconds}),
		"consumer's lease":   consume(app.Consumer{Lease: length}),
		"timeout":            consume(app.Consumer{Timeout: length}),
		"delete after":       consume(app.Consumer{DeleteAfter: length}),
		"nack": func(h *house) error {
			return errorOf(h.Nack(ctx, app.Nack{Items: []int64{1}, Subscriber: "a", Delay: seconds}))
		},
		"extend": func(h *house) error {
			return errorOf(h.Extend(ctx, app.Extend{Items: []int64{1}, Subscriber: "a", Lease: seconds}))
		},
		"subscribe": func(h *house) error {
			return errorOf(h.Subscribe(ctx, app.Subscribe{Name: "s", Subscriber: "a", Rules: &inbox.Rules{Queue: "q", Lease: seconds}}))
		},
		"change a rule": func(h *house) error { return errorOf(h.changeRules(inbox.Rules{Every: seconds})) },
	} {
		h := newHouse(t) // its server has not told the time yet
		h.at(unixNow)
		if err := call(h); domain.CodeOf(err) != domain.Invalid || !strings.Contains(err.Error(), "looks like a Unix time") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// Rules: IN-3.2
func TestRetryAfterAUnixTimeIsAFailedAttempt(t *testing.T) {
	h := newHouse(t)
	h.at(unixNow)
	id := h.publish("q", "1")
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	h.must(h.Consume(ctx, app.Consumer{Subscription: "s", Queue: "q", MaxAttempts: 1}, func(context.Context, app.Delivery) error {
		stop()
		return app.RetryAfter((unixNow + 600) * time.Second)
	}))
	job, err := h.Job(t.Context(), id)
	if err != nil || job.State("s") != "dead" {
		t.Errorf("%+v, %v", job, err)
	}
}
