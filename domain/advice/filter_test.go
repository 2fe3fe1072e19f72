package advice

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/ruleflags"
	"github.com/tundish-go/tundish/internal/test/table"
)

type filterRefusal struct {
	language    Language
	stored, own string
}

func (r filterRefusal) String() string {
	join := func(words ...string) string { return strings.Join(words, " ") }
	rules := ruleflags.WithDefaults(inbox.Rules{Queue: "q", Filter: r.stored, Share: inbox.One, Consume: inbox.OnAck, OrderByKey: true})
	caller := Caller{Language: r.language, Join: join, CommandLine: join}
	return caller.NewOtherFilterError(inbox.Subscription{Name: "s", Rules: rules}, "w", r.own).Error()
}

// Rules: LIB-2.12
func TestRefusedWorkerSeesBothFilters(t *testing.T) {
	row := table.Of(t, filterRefusal{stored: `.key == "a"`, own: ".id"}, func(r filterRefusal) string {
		cause, _, _ := strings.Cut(r.String(), ", and a worker never")
		return strings.TrimPrefix(cause, `the subscription "s" has `)
	})
	row("two filters", "the filter `.key == \"a\"`, but this worker has the filter `.id`", nil)
	row("none is stored", "no filter, but this worker has the filter `.id`", func(r *filterRefusal) { r.stored = "" })
	row("two lines, and none", `the filter ".id\n", but this worker has no filter`, func(r *filterRefusal) { r.stored, r.own = ".id\n", "" })
}

// Rules: LIB-2.12
func TestRefusedWorkerLearnsHowToChangeTheFilterInItsLanguage(t *testing.T) {
	row := table.Of(t, filterRefusal{language: Shell, stored: ".key", own: ".id"}, func(r filterRefusal) string {
		_, call, _ := strings.Cut(r.String(), "to change the filter, ")
		return call
	})
	row("a shell", "run subscribe s --as w --filter .id", nil)
	row("a shell removes it", "run subscribe s --filter ", func(r *filterRefusal) { r.own = "" })
	row("two lines in a shell", "run subscribe s --as w --filter FILTER", func(r *filterRefusal) { r.own = ".id\n" })
	row("a long filter", "run subscribe s --as w --filter FILTER", func(r *filterRefusal) { r.own = strings.Repeat(".a", 501) })
	row("a call", `call subscribe, giving "s", the subscriber "w" and filter ".id\n"`, func(r *filterRefusal) { r.language, r.own = Call, ".id\n" })
	row("a call removes it", "run subscribe s --filter ", func(r *filterRefusal) { r.language, r.own = Call, "" })
	row("Go removes it", "run subscribe s --filter ", func(r *filterRefusal) { r.language, r.own = Go, "" })
	row("Go", `call Subscribe(ctx, app.Subscribe{Name: "s", Subscriber: "w", `+
		`Rules: &inbox.Rules{Queue: "q", Share: inbox.One, Consume: inbox.OnAck, OrderByKey: true, Filter: ".id"}})`,
		func(r *filterRefusal) { r.language = Go })
}
