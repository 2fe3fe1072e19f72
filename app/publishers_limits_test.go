package app_test

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// configuredAs opens the house's store as an owner, whose limits for all queues are *limits.
func (h *house) configuredAs(owner string, limits *inbox.Retention, log *bytes.Buffer) *app.Internal {
	in, err := app.NewInternal(app.Options{
		Store: h.store, Expressions: jq.New(), Payloads: payload.New(), Log: slog.New(slog.NewTextHandler(log, nil)),
		Owner: func() string { return owner }, Retention: func(string) inbox.Retention { return *limits },
	})
	h.must(err)
	return in
}

// Rules: RET-5.7
func TestPublisherWarnsOnceThatAnEarlierContainersLimitApplies(t *testing.T) {
	for way, release := range map[string]inbox.When{"directly": {}, "scheduled": {In: 60}} {
		h := newHouse(t)
		warningsOf := func(owner string, maxItems int64) int {
			var log bytes.Buffer
			in := h.configuredAs(owner, &inbox.Retention{MaxItems: maxItems}, &log)
			for range 2 {
				_, err := in.Publish(t.Context(), app.Message{Queue: "q", Payload: []byte("1"), Release: release})
				h.must(err)
			}
			return strings.Count(log.String(), "--forget OWNER for first:shop")
		}
		if got := [3]int{warningsOf("first:shop", 50_000), warningsOf("second:shop", 50_000), warningsOf("third:shop", 11_000)}; got != [3]int{0, 0, 1} {
			t.Errorf("%s: the containers have warned %v times", way, got)
		}
	}
}

// Rules: RET-8.1
func TestSendersLimitsCountForItsScheduledMessages(t *testing.T) {
	h, recipients := newHouse(t), []string{"fixer", "tester"}
	sender := h.configuredAs("sender:config.yml", &inbox.Retention{MaxItems: 5}, new(bytes.Buffer))
	reader := h.configuredAs("reader:config.yml", &inbox.Retention{MaxItems: 1}, new(bytes.Buffer))
	for _, delay := range []int64{60, 120} {
		_, err := sender.SendEach(t.Context(), app.Send{From: "ann", Text: "look", Release: inbox.When{In: delay}}, recipients)
		h.must(err)
	}

	for _, name := range recipients {
		for _, now := range []int64{1060, 1120} {
			h.at(now)
			_, err := reader.Pull(t.Context(), app.Pull{Due: true, Subscriber: name}, new(bytes.Buffer))
			h.must(err)
		}
		kept, err := reader.Browse(t.Context(), app.Browse{Queue: "mail:" + name, Limit: 5})
		if err != nil || len(kept.Items) != 2 {
			t.Errorf("the mailbox of %s keeps %d messages: %v", name, len(kept.Items), err)
		}
		h.at(1000)
	}
}

// Rules: RET-8.1
func TestChangedConfigurationCountsForItsOwnScheduledMessages(t *testing.T) {
	h, limits := newHouse(t), inbox.Retention{MaxItems: 5, MaxAge: 10}
	in := h.configuredAs("laptop:config.yml", &limits, new(bytes.Buffer))
	h.subscribe("s", "ann", rules(""))
	for _, release := range []inbox.When{{}, {In: 60}} {
		_, err := in.Publish(t.Context(), app.Message{Queue: "q", Payload: []byte("1"), Release: release})
		h.must(err)
	}
	limits = inbox.DefaultRetention()
	h.at(1060)

	pulled, err := in.Pull(t.Context(), app.Pull{Subscription: "s", Subscriber: "ann"}, new(bytes.Buffer))

	if err != nil || pulled.Delivered != 2 {
		t.Errorf("the pull has delivered %d items: %v", pulled.Delivered, err)
	}
}
