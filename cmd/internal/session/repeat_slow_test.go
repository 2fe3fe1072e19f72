package session

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish/adapters/jq"
	"github.com/tundish-go/tundish/adapters/memory"
	"github.com/tundish-go/tundish/adapters/payload"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports"
)

// stallingFilters makes each filter that has a deadline run until then, once isBusy is set.
type stallingFilters struct {
	ports.Expressions
	isBusy *bool
}

type stallingFilter struct {
	ports.Matcher
	isBusy *bool
}

func (e stallingFilters) Filter(text string) (ports.Matcher, error) {
	filter, err := e.Expressions.Filter(text)
	return stallingFilter{filter, e.isBusy}, err
}

func (f stallingFilter) Match(ctx context.Context, doc ports.Document) (bool, error) {
	if _, hasDeadline := ctx.Deadline(); hasDeadline && *f.isBusy {
		<-ctx.Done()
		return false, context.Cause(ctx)
	}
	return f.Matcher.Match(ctx, doc)
}

// Rules: RCPT-4.7
func TestOvertakenMailWithASlowFilterHoldsUpNoOtherMail(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, isBusy := newDesk(t), false
		in, err := app.NewInternal(app.Options{Store: memory.New().Open(), Clock: d.clock, Expressions: stallingFilters{jq.New(), &isBusy}, Payloads: payload.New()})
		d.must(err)
		d.use(in)

		c := d.talk()
		d.subscribe("notes", func(r *inbox.Rules) { r.Filter = "true" })
		c.act(c.begin())
		d.publish("notes", "first")
		d.has(c.typed(), "first") // the user takes this queued prompt back
		d.publish("notes", "second")
		d.isEmpty(c.answer(c.fire("PostToolBatch")))
		d.clock.sleep(time.Minute)
		d.hasUnread("app.claude", 0)

		isBusy = true
		d.publish("mail:app.claude", "third")
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		var out strings.Builder
		hook := PullHook{Hook: c.hook, Pull: app.Pull{Due: true, MaxBytes: host.MaxTextBytes, Program: "tundish"}, Out: &out, Note: t.Logf}
		hook.Event, _ = hook.Host.Event("UserPromptSubmit")
		_, err = d.Deliver(ctx, in, hook)
		d.must(err)

		d.has(out.String(), "tundish show 1")
		d.has(out.String(), "third")
	})
}
