package shoptest

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// workFor runs a consumer for a simulated second.
func (s *shop) workFor(c tundish.Consumer) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	return s.Consume(ctx, c, ignore)
}

// Rules: LIB-2.13
func TestNewWorkerWarnsOnceIfItBeginsOnFinishedItems(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openShop(t, t.TempDir())
		warningsOf := func(name, filter string) int {
			before := s.warnings("that another has finished")
			check(s.workFor(tundish.Consumer{Subscription: name, Queue: "orders", Filter: filter}))
			return s.warnings("that another has finished") - before
		}
		publishAll(s.Inbox, "orders", strings.Fields(strings.Repeat(`"sms" `, 130)+`"email"`)...)

		equal(t, "the first worker", warningsOf("mailer", `.payload == "email"`), 0)
		equal(t, "a worker for other items", warningsOf("texter", `.payload == "sms"`), 0)
		equal(t, "a renamed worker", warningsOf("email-sender", `.payload == "email"`), 1)
		equal(t, "its next start", warningsOf("email-sender", `.payload == "email"`), 0)
		equal(t, "a worker for all items", warningsOf("audit", ""), 1)
	})
}

// Rules: LIB-2.13
func TestWorkerThatWasSubscribedToNewItemsStartsQuietly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openShop(t, t.TempDir())
		publishAll(s.Inbox, "orders", "1")
		check(s.workFor(tundish.Consumer{Subscription: "mailer", Queue: "orders"}))
		rules := must(s.Overview(t.Context())).Subscriptions[0].Rules
		rules.Start = inbox.StartNew
		must(s.Subscribe(t.Context(), app.Subscribe{Name: "audit", Subscriber: "worker", Rules: &rules}))

		check(s.workFor(tundish.Consumer{Subscription: "audit", Queue: "orders"}))

		equal(t, "the old item", must(s.Job(t.Context(), 1)).State("audit"), tundish.JobSkipped)
		equal(t, "the log", s.log.String(), "")
	})
}
