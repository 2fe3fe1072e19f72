package inboxcmd

import (
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/domain/inbox"
)

// Rules: HOOK-8.2
func TestAdviceToAckFitsTheBudgetAndCostsNoItem(t *testing.T) {
	dir, ackCommand := t.TempDir(), regexp.MustCompile(` ack \w+ --as fixer --subscription q`)
	rapid.Check(t, func(t *rapid.T) {
		d := newDesk(t, dir)
		in, ctx, published := d.inbox(t), context.Background(), 0
		var jobQueues []string
		for q := range rapid.IntRange(1, 4).Draw(t, "subscriptions") {
			rules := inbox.DefaultRules("q" + strconv.Itoa(q))
			rules.Consume, rules.Share = inbox.OnAck, rapid.SampledFrom([]inbox.Share{inbox.All, inbox.One}).Draw(t, "share")
			if _, err := in.Subscribe(ctx, app.Subscribe{Name: rules.Queue, Subscriber: "fixer", Rules: &rules}); err != nil {
				t.Fatal(err)
			}
			if rules.Share == inbox.One {
				jobQueues = append(jobQueues, rules.Queue)
			}
			for range rapid.IntRange(1, 4).Draw(t, "items") {
				payload := strconv.Quote(strings.Repeat("x", rapid.IntRange(1, 3000).Draw(t, "length")))
				if _, err := in.Publish(ctx, app.Message{Queue: rules.Queue, Payload: []byte(payload)}); err != nil {
					t.Fatal(err)
				}
				published++
			}
		}

		budget := rapid.IntRange(inbox.DefaultMaxBytes, 9000).Draw(t, "budget")
		for delivered := 0; delivered < published; {
			_, out, told := d.run(t, `{"hook_event_name":"Stop"}`, "pull", "--due", "--as", "fixer", "--hook", "codex", "--max-bytes", strconv.Itoa(budget))
			var hook struct{ Reason string }
			if err := json.Unmarshal([]byte(out), &hook); err != nil {
				t.Fatalf("after %d of %d items: %q, %s", delivered, published, out, told)
			}
			text := hook.Reason
			batches := strings.Count(text, " delivered=") - strings.Count(text, " delivered=0")
			if len(text) > budget || len(ackCommand.FindAllString(text, -1)) != batches {
				t.Fatalf("with a budget of %d, the hook prints %d bytes:\n%s", budget, len(text), text)
			}
			delivered += strings.Count(text, "\n[q")
			ackJobs(t, in, text, jobQueues)
		}
	})
}

// ackJobs acks the items of some queues in a hook's text, so that the next hook brings further jobs (JOB-1.7).
func ackJobs(t *rapid.T, in *app.Internal, text string, queues []string) {
	for _, tag := range regexp.MustCompile(`\n\[(q\d)#(\d+)`).FindAllStringSubmatch(text, -1) {
		if !slices.Contains(queues, tag[1]) {
			continue
		}
		id, err := strconv.ParseInt(tag[2], 10, 64)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := in.Ack(t.Context(), app.Ack{Item: id, Subscriber: "fixer"}); err != nil {
			t.Fatal(err)
		}
	}
}
