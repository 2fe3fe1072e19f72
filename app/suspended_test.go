package app_test

import (
	"bytes"
	"context"
	"sync"
	"testing"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/internal/test/short"
	"github.com/tundish-go/tundish/internal/test/suspend"
	"github.com/tundish-go/tundish/ports"
)

// suspension is longer than the limits of filters and of the output.
const suspension = 2200 * time.Millisecond

// suspendingOutput is an output during whose write the process is suspended.
type suspendingOutput struct {
	bytes.Buffer
	t *testing.T
}

func (*suspendingOutput) SetWriteDeadline(time.Time) error { return nil }

func (w *suspendingOutput) Write(text []byte) (int, error) {
	suspend.Process(w.t, suspension)
	return w.Buffer.Write(text)
}

// Rules: CMD-6.1, PULL-12.7
func TestPullThatIsSuspendedWhileItPrintsCommits(t *testing.T) {
	short.Skip(t)
	h := newHouse(t)
	h.subscribe("s", "w", rules(""))
	h.publish("q", "1")

	out := &suspendingOutput{t: t}
	_, err := h.Pull(t.Context(), app.Pull{Subscription: "s", Subscriber: "w"}, out)
	h.must(err)
	h.want(out.String(), s(1, 0, 0, 0, 0, 0, 0), "[q#1] 1")
	h.equal("the next pull", h.pull("s", "w"), "")
}

// suspendingExpressions calls beforeMatch whenever a filter runs.
type suspendingExpressions struct {
	ports.Expressions
	beforeMatch *func()
}

type suspendingFilter struct {
	ports.Matcher
	beforeMatch *func()
}

func (e suspendingExpressions) Filter(text string) (ports.Matcher, error) {
	filter, err := e.Expressions.Filter(text)
	return suspendingFilter{filter, e.beforeMatch}, err
}

func (f suspendingFilter) Match(ctx context.Context, doc ports.Document) (bool, error) {
	(*f.beforeMatch)()
	return f.Matcher.Match(ctx, doc)
}

// newSuspendingHouse has two matching items for each subscription. The next filter that runs suspends the process.
func newSuspendingHouse(t *testing.T, subscriptions ...string) *house {
	beforeMatch := func() {}
	h := newHouseWith(t, suspendingExpressions{newEngine(), &beforeMatch})
	r := rules("")
	r.Filter = ".payload | any(. > 0)"
	for _, name := range subscriptions {
		h.subscribe(name, "w", r)
	}
	for _, payload := range []string{"[1]", "[0]", "[3]"} {
		h.publish("q", payload)
	}

	beforeMatch = sync.OnceFunc(func() { suspend.Process(t, suspension) })
	return h
}

// Rules: CMD-6.1, PULL-14.3
func TestSuspensionShortensNoScan(t *testing.T) {
	short.Skip(t)
	h := newSuspendingHouse(t, "first", "second")

	pulled, err := h.Pull(t.Context(), app.Pull{Due: true, Subscriber: "w"}, new(bytes.Buffer))
	h.must(err)
	h.equal("delivered items", pulled.Delivered, int64(4))
}

// Rules: CMD-6.1, VIEW-9.6
func TestSuspensionLeavesCountsExact(t *testing.T) {
	short.Skip(t)
	h := newSuspendingHouse(t, "s")

	overview, err := h.FilteredOverview(t.Context())
	h.must(err)
	h.equal("unread items", overview.Agents[0].Unread, int64(2))
}
