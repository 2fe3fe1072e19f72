package advice

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/ruleflags"
)

// Rules: SURE-7.1
func TestAdviceUsesTheCallersLanguage(t *testing.T) {
	join := func(words ...string) string { return strings.Join(words, " ") }
	inGo, inShell, inCall := Caller{}, Caller{Language: Shell, Join: join, CommandLine: join}, Caller{Language: Call}
	rules := ruleflags.Of(ruleflags.WithDefaults(inbox.Rules{Consume: inbox.OnAck, Lease: 60, MaxAttempts: 5, Limit: 2, Start: inbox.StartNew, OrderByKey: true}))
	queue := ruleflags.Queue("q")
	for _, row := range [][2]string{
		{inGo.Rules(rules...), "Consume: inbox.OnAck, Lease: 60, MaxAttempts: 5, Limit: 2, Start: inbox.StartNew, OrderByKey: true"},
		{inShell.Rules(rules...), "--consume on-ack --lease 1m --max-attempts 5 --limit 2 --start new --order-by-key"},
		{inCall.Rules(rules...), `consume "on-ack", lease "1m", max_attempts 5, limit 2, start "new", order_by_key true`},
		{inGo.Subscribe("s", "a"), `Subscribe(ctx, app.Subscribe{Name: "s", Subscriber: "a"})`},
		{inGo.Subscribe("s", "a", queue), `Subscribe(ctx, app.Subscribe{Name: "s", Subscriber: "a", Rules: &inbox.Rules{Queue: "q"}})`},
		{inShell.Subscribe("s", "", queue), "subscribe s --as WHO --queue q"},
		{inCall.Subscribe("s", "a", queue), `subscribe, giving "s", the subscriber "a" and queue "q"`},
		{inGo.Option("as"), "Subscriber"},
	} {
		if row[0] != row[1] {
			t.Errorf("got %s, want %s", row[0], row[1])
		}
	}
}

func TestRefusedRulesGetTheCompanionThatTheyLack(t *testing.T) {
	for rules, want := range map[inbox.Rules]string{
		{Queue: "q"}:                              "<nil>",
		{Queue: "q", Select: inbox.Latest}:        "add Limit: 1",
		{Queue: "q", OrderByKey: true}:            "use Share: inbox.One, Consume: inbox.OnAck",
		{Queue: "q", Consume: "on-ack"}:           "use on_read or on_ack",
		{Queue: "q", OrderByKey: true, Limit: -1}: "or leave it out",
	} {
		if err := (Caller{}).CheckRules(ruleflags.WithDefaults(rules)); !strings.HasSuffix(fmt.Sprint(err), want) {
			t.Errorf("%+v: got %v, want %s", rules, err, want)
		}
	}
}

// Rules: SUB-6.2
func TestOnlyAFreeNameIsSuggested(t *testing.T) {
	for queue, want := range map[string]string{"emails": "emails", "sender": "NAME", "": "NAME"} {
		if got := FreeName(queue, []string{"archive", "sender"}); got != want {
			t.Errorf("the name for the queue %q is %q, want %q", queue, got, want)
		}
	}
}

// Rules: SUB-6.2
func TestExampleQueue(t *testing.T) {
	for _, row := range []struct {
		queues, leasing []string
		want            string
	}{
		{want: "ci"},
		{queues: []string{"emails", "news"}, leasing: []string{"sender"}, want: "emails"},
		{queues: []string{"emails", "news"}, leasing: []string{"emails"}, want: "news"},
		{queues: []string{"mail:ann", "two words"}, want: "ci"},
		{leasing: []string{"ci"}, want: "QUEUE"},
	} {
		if got := ExampleQueue(row.queues, row.leasing); got != row.want {
			t.Errorf("%+v: got %q", row, got)
		}
	}
}
