package shoptest

import (
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: TIME-1.8
func TestDelaysAndExpiriesAreNeverShort(t *testing.T) {
	for fraction, extraSecond := range map[time.Duration]int64{0: 0, time.Nanosecond: 1, 900 * time.Millisecond: 1} {
		synctest.Test(t, func(t *testing.T) {
			ctx, s := t.Context(), openShop(t, t.TempDir())
			time.Sleep(time.Second + fraction)
			due, expiry := time.Now().Unix()+60+extraSecond, time.Now().Unix()+3600+extraSecond
			later := order("1")
			later.Release, later.Expires = tundish.After(time.Minute), tundish.After(time.Hour)

			must(s.Publish(ctx, later))
			must(s.Send(ctx, app.Send{From: "ann", To: "bob", Text: "Look.", Release: later.Release, Expires: later.Expires}))
			s.commit(later)
			check(s.move())
			waiting := must(s.ListScheduled(ctx, "", -1))
			equal(t, "scheduled messages", len(waiting), 3)
			for _, message := range waiting {
				equal(t, "the times in "+message.Queue, []int64{message.At, message.ExpiresAt}, []int64{due, expiry})
			}
			mail, _ := inbox.ParseMessage(waiting[1].Queue, waiting[1].Payload)
			equal(t, "the time in the mail", mail.DueAt, due)

			rules := inbox.DefaultRules("orders")
			rules.Share, rules.Consume = inbox.One, inbox.OnAck
			must(s.Subscribe(ctx, app.Subscribe{Name: "s", Subscriber: "w", Rules: &rules}))
			job := must(s.Publish(ctx, order("2")))
			must(s.Pull(ctx, app.Pull{Subscription: "s", Subscriber: "w"}, io.Discard))
			nacked := must(s.Nack(ctx, app.Nack{Items: []int64{job.ID}, Subscriber: "w", Delay: 60}))
			equal(t, "the time of the retry", nacked[0].Until, due)
		})
	}
}
