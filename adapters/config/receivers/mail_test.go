package receivers

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish/adapters/config/routes"
	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/delivery"
)

// A worker may die after it has stored the message, and be started again only after a weekend.
// Rules: OUT-21.4
func TestAPromptThatIsSentAgainDaysLaterIsInTheMailboxOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		in, err := app.New(app.Options{Store: memory.New().Open(), Expressions: jq.New(), Payloads: payload.New()})
		if err != nil {
			t.Fatal(err)
		}
		if err := app.InternalOf(in).OpenMailbox(t.Context(), "fixer"); err != nil {
			t.Fatal(err)
		}
		send := delivery.Send{
			Entry: outbox.Entry{ID: "ob_1", SessionID: "fixer", Text: "run the tests"}, Held: func(context.Context) error { return nil },
		}
		for _, wait := range []time.Duration{0, time.Minute, 72 * time.Hour} {
			time.Sleep(wait)
			if err := (mailDeliverer{routes.Local{Inbox: in, Sender: "ann"}}).Deliver(t.Context(), send); err != nil {
				t.Fatal(err)
			}
			if _, total, err := app.InternalOf(in).OpenMail(t.Context(), app.OpenMail{To: "fixer"}); total != 1 || err != nil {
				t.Errorf("after %s, the mailbox has %d messages: %v", wait, total, err)
			}
		}
	})
}

// Rules: OUT-21.2
func TestAWorkerWithoutALoginNameIsToldHowToGetASender(t *testing.T) {
	_, err := New(routes.Local{}).Check(routes.FormMail, "")
	if err == nil || !strings.HasSuffix(err.Error(), "set TUNDISH_AS") {
		t.Error(err)
	}
}
