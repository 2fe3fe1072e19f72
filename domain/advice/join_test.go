package advice

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/ruleflags"
	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: CMD-2.14
func TestRefusedJoinGetsBothCallsInItsLanguage(t *testing.T) {
	join := func(words ...string) string { return strings.Join(words, " ") }
	refusal := JoinError{
		Caller: Caller{Language: Shell, Join: join, CommandLine: join}, Name: "s", Subscriber: "b",
		Join: ruleflags.Join{Stored: ruleflags.WithDefaults(inbox.Rules{Queue: "q", Share: inbox.One}), Next: inbox.DefaultRules("q"), IsNew: true},
	}
	row := table.Of(t, refusal, func(e JoinError) string {
		_, calls, _ := strings.Cut(e.Error(), "keep that, ")
		return strings.Replace(calls, "; to replace its rules for all subscribers,", " |", 1)
	})
	withFilter := func(filter string) func(*JoinError) {
		return func(e *JoinError) { e.Join.Named, e.Join.Next.Filter = []string{"filter"}, filter }
	}
	const replacing = "run subscribe s --as b --queue q --share all --consume on-read"

	row("a shell", "run subscribe s --as b | "+replacing, nil)
	row("a filter", "run subscribe s --as b --filter .key | "+replacing+" --filter .key", withFilter(".key"))
	row("a filter of two lines", "try again with --share one | try again with --share all", withFilter(".key\n"))
	row("a long filter", "try again with --share one | try again with --share all", withFilter(strings.Repeat(".a", 200)))
	row("a recipe", "run subscribe s --as b --queue q --share one --consume on-read --recipe r --here | "+replacing+" --recipe r --here", func(e *JoinError) {
		withFilter(".key\n")(e)
		e.Recipe = []ruleflags.Flag{{Name: "recipe", Value: "r"}, {Name: "here", Value: "true"}}
	})
	row("a call", `call subscribe, giving "s", the subscriber "b" | call subscribe, giving "s", the subscriber "b" and queue "q", share "all", consume "on-read"`,
		func(e *JoinError) { e.Caller = Caller{Language: Call} })
	row("Go", `call Subscribe(ctx, app.Subscribe{Name: "s", Subscriber: "b"}) | `+
		`call Subscribe(ctx, app.Subscribe{Name: "s", Subscriber: "b", Rules: &inbox.Rules{Queue: "q", Share: inbox.All, Consume: inbox.OnRead}})`,
		func(e *JoinError) { e.Caller = Caller{} })
}
