package app_test

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain"
)

func TestAnIdleConsumerEndsWhenItsSubscriptionIsMovedToAnEmptyQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newPreparedHouse(t, func(*house) {})
		c := h.callerOn(h.place.Open(), slog.DiscardHandler)
		moved := make(chan error)
		time.AfterFunc(time.Second, func() { moved <- c.setRules("s", rules("share=one consume=on_ack queue=other")) })

		err := c.consume(app.Consumer{Subscription: "s", Queue: "q"})

		h.must(<-moved)
		if domain.CodeOf(err) != domain.Invalid || !strings.Contains(err.Error(), "was moved") {
			t.Errorf("got %v", err)
		}
	})
}
