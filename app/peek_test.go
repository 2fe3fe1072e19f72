package app_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"testing"

	"pgregory.net/rapid"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
)

// peeking is a house under random use.
type peeking struct {
	*house
	t       *rapid.T
	watcher map[string]*app.Watcher
}

// A peek prints exactly what the pull right after it prints, and the number of its
// items. A watcher returns the same number, also after many looks. Neither writes
// anything.
// Rules: WAIT-1.1, VIEW-1.1
func TestAPeekIsThePullThatFollows(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		p := &peeking{house: newHouse(t), t: rt, watcher: map[string]*app.Watcher{}}
		p.subscribeAny("a", "w")
		rt.Repeat(map[string]func(*rapid.T){
			"publish": func(t *rapid.T) {
				p.publish("q", rapid.SampledFrom([]string{"1", `"x"`, "[1]", "null", `{"n":3}`, "200"}).Draw(t, "payload"))
			},
			"subscribe": func(t *rapid.T) {
				p.subscribeAny(rapid.SampledFrom([]string{"a", "b"}).Draw(t, "name"), rapid.SampledFrom([]string{"w", "v"}).Draw(t, "who"))
			},
			"ack": func(t *rapid.T) {
				id, who := rapid.Int64Range(1, 12).Draw(t, "id"), rapid.SampledFrom([]string{"w", "v"}).Draw(t, "who")
				_, _ = p.Ack(context.Background(), app.Ack{Item: id, Subscription: "a", Subscriber: who}) // refused or not
			},
			"time": func(t *rapid.T) { p.clock.now.Add(rapid.Int64Range(1, 40).Draw(t, "seconds")) },
			"keep": func(t *rapid.T) {
				p.limits["q"] = inbox.Retention{MaxItems: rapid.Int64Range(1, 9).Draw(t, "items")}
			},
			"look": func(t *rapid.T) { p.look(p.any(t)) },
			"pull": func(t *rapid.T) { p.peekAndPull(p.any(t)) },
		})
	})
}

// subscribeAny binds w to a subscription with random rules.
func (p *peeking) subscribeAny(name, who string) {
	r := rules("")
	r.Filter = rapid.SampledFrom([]string{"", ".payload == 1", ".payload | numbers", ".payload | tonumber"}).Draw(p.t, "filter")
	r.Template = rapid.SampledFrom([]string{"", `"item \(.id)"`, ".payload | error"}).Draw(p.t, "template")
	r.Share = rapid.SampledFrom([]inbox.Share{inbox.All, inbox.One}).Draw(p.t, "share")
	r.Consume = rapid.SampledFrom([]inbox.Consume{inbox.OnRead, inbox.OnAck}).Draw(p.t, "consume")
	r.Limit = rapid.Int64Range(1, 3).Draw(p.t, "limit")
	if r.Share == inbox.All && rapid.Bool().Draw(p.t, "latest") {
		r.Select = inbox.Latest
	}
	r.Every, r.Lease, r.MaxAttempts = rapid.Int64Range(0, 30).Draw(p.t, "every"), 10, 2
	_, err := p.Subscribe(context.Background(), app.Subscribe{Name: name, Subscriber: who, Rules: r})
	p.must(err)
}

func (p *peeking) any(t *rapid.T) app.Pull {
	pull := app.Pull{Subscriber: rapid.SampledFrom([]string{"w", "v"}).Draw(t, "puller"), MaxBytes: rapid.IntRange(400, 900).Draw(t, "bytes")}
	if pull.Due = rapid.Bool().Draw(t, "due"); !pull.Due {
		pull.Subscription = rapid.SampledFrom([]string{"a", "b"}).Draw(t, "pulled")
	}
	return pull
}

// look has the watcher of a pull look, which may be an old one.
func (p *peeking) look(pull app.Pull) (pending app.Pending, err error) {
	key := pull.Subscription + " " + pull.Subscriber
	if p.watcher[key] == nil {
		p.watcher[key], err = p.Watch(pull)
		p.must(err)
	}
	before := p.store.updates.Load()
	pending, err = p.watcher[key].Look(context.Background())
	if n := p.store.updates.Load(); n != before {
		p.t.Fatalf("a look wrote %d times", n-before)
	}
	return pending, err
}

func (p *peeking) peekAndPull(pull app.Pull) {
	ctx := context.Background()
	pending, lookErr := p.look(pull)
	before := p.store.updates.Load()
	var peeked, pulled bytes.Buffer
	seen, peekErr := p.Peek(ctx, pull, &peeked)
	if n := p.store.updates.Load(); n != before {
		p.t.Fatalf("a peek wrote %d times", n-before)
	}
	done, pullErr := p.Pull(ctx, pull, &pulled)
	for _, err := range []error{lookErr, peekErr} {
		if fmt.Sprint(err) != fmt.Sprint(pullErr) {
			p.t.Fatalf("the pull says %v, and before it %v", pullErr, err)
		}
	}
	if peeked.String() != pulled.String() || seen.Delivered != done.Delivered {
		p.t.Fatalf("peeked %d:\n%s\npulled %d:\n%s", seen.Delivered, peeked.String(), done.Delivered, pulled.String())
	}
	if (pending.Items > 0) != (done.Delivered > 0) || pending.Partial {
		p.t.Fatalf("%+v was seen, and %d are delivered", pending, done.Delivered)
	}
}

// If a look of a watcher runs out of time, the next one continues there. So it finds an
// item after very many others.
// Rules: WAIT-1.3
func TestWatcherContinuesWhereItRanOutOfTime(t *testing.T) {
	h := newHouse(t)
	h.fill("q", 5000)
	h.subscribe("s", "w", rules("filter=.payload==4999"))
	out, err := h.Watch(app.Pull{Subscription: "s", Subscriber: "w"})
	h.must(err)
	h.clock.pace.Store(20e6) // 20 ms from one look at the clock to the next
	for looks := 1; ; looks++ {
		pending, err := out.Look(t.Context())
		h.must(err)
		if pending.Items == 1 {
			if looks == 1 {
				t.Fatal("one look was enough: this test shows nothing")
			}
			return
		}
		if !pending.Partial || looks > 1000 {
			t.Fatalf("after %d looks it gives up: %+v", looks, pending)
		}
	}
}

// What a watcher remembers does not outlive a minute, since a filter may ask
// for the time.
// Rules: WAIT-1.4
func TestAWatcherForgetsAfterAMinute(t *testing.T) {
	h := newHouse(t)
	h.publish("q", "1")
	r := rules("")
	r.Filter = "now >= 2000"
	h.subscribe("s", "w", r)
	out, err := h.Watch(app.Pull{Subscription: "s", Subscriber: "w"})
	h.must(err)
	for _, tt := range []struct{ now, elapsed, items int64 }{{1999, 0, 0}, {2000, 61, 1}} {
		h.at(tt.now)
		h.clock.elapsed.Store(tt.elapsed * 1e9)
		pending, err := out.Look(t.Context())
		h.must(err)
		if pending.Items != tt.items {
			t.Errorf("at %d %d items are seen, want %d", tt.now, pending.Items, tt.items)
		}
	}
}

// A due pull can be limited to some subscriptions. An item of theirs is found, although
// those before it fill the budget.
// Rules: WAKE-2.2
func TestDuePullCanBeLimitedToSomeSubscriptions(t *testing.T) {
	h := newHouse(t)
	h.fill("q", 500)
	last := h.publish("r", "1")
	h.subscribe("a", "w", rules("limit=500"))
	h.subscribe("b", "w", rules("queue=r"))
	for _, tt := range []struct {
		only  []string
		first int64
	}{{nil, 1}, {[]string{"b"}, last}, {[]string{"c"}, 0}, {[]string{}, 0}} {
		p := app.Pull{Due: true, Only: tt.only, Subscriber: "w"}
		out, err := h.Watch(p)
		h.must(err)
		pending, err := out.Look(t.Context())
		h.must(err)
		peeked, err := h.Peek(t.Context(), p, io.Discard)
		h.must(err)
		if pending.First != tt.first || pending.Items != peeked.Delivered || (pending.Items > 0) != (tt.first > 0) {
			t.Errorf("only %q: %+v, and a pull would deliver %d", tt.only, pending, peeked.Delivered)
		}
	}
}

// A message whose time has come is seen by a watcher, and not by a peek,
// which writes nothing.
// Rules: WAIT-1.5, VIEW-1.1
func TestWatcherSeesScheduledMessagesBecomeDue(t *testing.T) {
	h := newHouse(t)
	h.subscribe("s", "w", rules(""))
	h.delay("1", 10)
	p := app.Pull{Subscription: "s", Subscriber: "w"}
	out, err := h.Watch(p)
	h.must(err)
	for _, tt := range []struct{ now, items int64 }{{1009, 0}, {1010, 1}} {
		h.at(tt.now)
		before := h.store.updates.Load()
		peeked, err := h.Peek(t.Context(), p, io.Discard)
		h.must(err)
		if peeked.Delivered != 0 || h.store.updates.Load() != before {
			t.Errorf("at %d a peek shows %d items", tt.now, peeked.Delivered)
		}
		pending, err := out.Look(t.Context())
		h.must(err)
		if pending.Items != tt.items {
			t.Errorf("at %d %d items are seen, want %d", tt.now, pending.Items, tt.items)
		}
	}
}

// What a peek cannot write, and what a pull cannot spell, moves nothing.
// Rules: VIEW-1.2
func TestNothingIsMarkedWhereNothingCanBePrinted(t *testing.T) {
	h := newHouse(t)
	h.publish("q", "1")
	h.subscribe("s", "w", rules(""))
	broken := errors.New("no form")
	p := app.Pull{Subscription: "s", Subscriber: "w"}
	_, err := h.Peek(t.Context(), p, &failing{})
	h.code(err, domain.Output)
	p.Form = func(inbox.Plan) ([]byte, error) { return nil, broken }
	var out bytes.Buffer
	if _, err := h.Pull(t.Context(), p, &out); !errors.Is(err, broken) || out.Len() > 0 {
		t.Fatalf("%v, %q", err, out.String())
	}
	p.Form = func(plan inbox.Plan) ([]byte, error) {
		return fmt.Append(nil, plan.Batches[0].Items, plan.Batches[0].Texts), nil
	}
	done, err := h.Pull(t.Context(), p, &out)
	h.must(err)
	if got := out.String(); done.Delivered != 1 || got != "[1] [[q#1] 1]" {
		t.Errorf("%+v, %q", done, got)
	}
}
