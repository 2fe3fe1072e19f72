package app_test

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/jobs"
	"github.com/tundish-go/tundish/ports/storage"
)

// startWorker starts a worker on the subscription s, which takes no job.
func (h *house) startWorker(c app.Consumer) {
	h.Helper()
	c.Subscription = "s"
	h.must(errorOf(h.StartWorker(h.Context(), c)))
}

// repeatSubscribe names only the queue and a limit. It returns the warnings.
func (h *house) repeatSubscribe(queue string) (warnings []string, err error) {
	_, err = h.Subscribe(h.Context(), app.Subscribe{
		Name: "s", Subscriber: "worker", Rules: &inbox.Rules{Queue: queue, Limit: 4},
		Warn: func(line string) { warnings = append(warnings, line) },
	})
	return warnings, err
}

// Rules: CMD-2.15, CMD-2.16, CMD-2.17
func TestSubscribeKeepsOmittedRulesOnceAWorkerHasStarted(t *testing.T) {
	const prepared = "filter=.key share=one consume=on_ack lease=60"
	write := func(h *house, change func(storage.Writer) error) { h.must(h.Store().Update(h.Context(), change)) }
	then := func(next func(*house)) func(*house) {
		return func(h *house) {
			h.startWorker(app.Consumer{})
			next(h)
		}
	}

	for name, row := range map[string]struct {
		before func(*house)
		keeps  bool
	}{
		"no worker":                {before: func(*house) {}},
		"a worker without a queue": {keeps: true, before: then(func(*house) {})},
		"a worker with a queue": {keeps: true, before: func(h *house) {
			h.startWorker(app.Consumer{Queue: "q", Filter: ".key", MaxAttempts: 3})
		}},
		"a worker that was refused": {before: func(h *house) {
			h.code(errorOf(h.StartWorker(h.Context(), app.Consumer{Subscription: "s", Queue: "q"})), domain.Invalid)
		}},
		"an unfiltered worker of release 0.15.0": {keeps: true, before: func(h *house) {
			write(h, func(w storage.Writer) error {
				return w.PutState(inbox.State{Name: jobs.UnfilteredPrefix + "s", Version: 1, Data: []byte("{}")})
			})
		}},
		"the worker has unsubscribed": {keeps: true, before: then(func(h *house) { h.must(h.Unsubscribe(h.Context(), "s", "worker")) })},
		"it was moved away and back": {keeps: true, before: then(func(h *house) {
			h.subscribe("s", "worker", rules(prepared+" queue=other"))
			h.subscribe("s", "worker", rules(prepared))
		})},
		"it was deleted and created again": {before: then(func(h *house) {
			h.must(errorOf(h.Delete(h.Context(), "s")))
			h.subscribe("s", "worker", rules(prepared))
		})},
		"release 0.15.0 has deleted it": {before: then(func(h *house) {
			write(h, func(w storage.Writer) error { return errorOf(w.RemoveSubscription("s")) })
			h.subscribe("s", "worker", rules(prepared))
		})},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHouse(t)
			h.subscribe("s", "worker", rules(prepared))
			row.before(h)

			warnings, err := h.repeatSubscribe("q")

			h.must(err)
			if row.keeps {
				h.wantRules("s", rules(prepared+" limit=4"))
			} else {
				h.wantRules("s", rules("limit=4"))
			}
			h.equal("a warning names the command", strings.Contains(strings.Join(warnings, "\n"), "run tundish subscribe s --filter ''"), row.keeps)
		})
	}
}

// Rules: CMD-2.15
func TestMoveReplacesTheRulesOfAWorkersSubscription(t *testing.T) {
	h := newHouse(t)
	h.startWorker(app.Consumer{Queue: "q", Filter: ".key"})

	warnings, err := h.repeatSubscribe("other")

	h.must(err)
	h.wantRules("s", rules("queue=other limit=4"))
	h.equal("the warnings", len(warnings), 0)
}

// Rules: CMD-2.15
func TestSubscribeKeepsTheRulesOfAWorkerThatStartsJustBeforeItsLock(t *testing.T) {
	h := newHouse(t)
	h.store.between = func() { h.startWorker(app.Consumer{Queue: "q", Filter: ".key", MaxAttempts: 3}) }

	h.must(errorOf(h.repeatSubscribe("q")))

	h.wantRules("s", rules("filter=.key share=one consume=on_ack lease=60 limit=4"))
}

// Rules: CMD-2.15
func TestNamedRulesAreCheckedTogetherWithTheKeptOnes(t *testing.T) {
	h := newHouse(t)
	h.startWorker(app.Consumer{Queue: "q"})
	change := func(named inbox.Rules) error {
		named.Queue = "q"
		return errorOf(h.Subscribe(h.Context(), app.Subscribe{Name: "s", Subscriber: "worker", Rules: &named, Warn: func(string) {}}))
	}

	h.must(change(inbox.Rules{OrderByKey: true}))
	h.code(change(inbox.Rules{Share: inbox.All}), domain.Invalid)
}

// Rules: CARE-7.6, CARE-7.8
func TestExportRemembersThatAWorkerHasStarted(t *testing.T) {
	for _, row := range []struct{ filter, version string }{{".key", `"version":5,`}, {"", `"version":4,`}} {
		h := newHouse(t)
		h.startWorker(app.Consumer{Queue: "q", Filter: row.filter})
		text := export(t, h.Internal, "")
		h.equal(row.version, strings.Contains(text, row.version), true)

		moved := imported(t, text)
		h.equal("the next export", export(t, moved, ""), text)
		done, err := moved.Subscribe(t.Context(), app.Subscribe{Name: "s", Subscriber: "worker", Rules: &inbox.Rules{Queue: "q"}, Warn: func(string) {}})
		h.must(err)
		h.equal("the rules stay", done.Same, true)
	}
}
