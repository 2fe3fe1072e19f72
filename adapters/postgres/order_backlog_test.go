package postgres_test

import (
	"cmp"
	"context"
	"log/slog"
	"strconv"
	"testing"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/short"
)

// Both kinds of turn use the lookahead here. The usual one is that of all other stores.
// Rules: KEY-1.5
func TestConsumerPassesBlockedKeysInLargeStepsWhateverItsLimit(t *testing.T) {
	short.Skip(t)
	const backlog, keys = 2500, 5
	for _, isUsual := range []bool{true, false} {
		p := newProgram(t, direct(t).(place), 0, inbox.Retention{}, isUsual)
		c, rules := client{Inbox: p.Inbox}, leasing("q", 1)
		rules.OrderByKey, rules.Limit, rules.Filter = true, 1, ".payload > 0"
		c.publishKeyed(t, backlog, keys)
		c.publishKeyed(t, keys+1, keys+1)

		ctx, stop := context.WithCancel(t.Context())
		_, err := c.Subscribe(ctx, app.Subscribe{Name: "s", Subscriber: "worker", Rules: &rules})
		err = cmp.Or(err, c.Consume(ctx, app.Consumer{Subscription: "s", Log: slog.New(slog.DiscardHandler)}, func(_ context.Context, d app.Delivery) error {
			if d.Key == strconv.Itoa(keys) {
				stop()
			}
			return app.Park(nil)
		}))
		stop()
		if commits, _ := p.store.Commits(t.Context()); err != nil || commits > 30 {
			t.Errorf("usual turns %t: %d commits, %v", isUsual, commits, err)
		}
	}
}
