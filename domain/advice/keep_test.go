package advice

import (
	"slices"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/ruleflags"
)

// Rules: CMD-2.16
func TestEachKeptRuleComesWithTheCommandThatRemovesIt(t *testing.T) {
	rules := ruleflags.WithDefaults(inbox.Rules{Queue: "q", Filter: ".id", Share: inbox.One, Consume: inbox.OnAck, OrderByKey: true})
	outcome := ruleflags.Outcome{Rules: rules, KeepsRules: true, Kept: ruleflags.Of(rules)}

	got := Caller{Database: "t.db"}.KeptRuleNotes("s", outcome)

	want := []string{
		"s keeps OrderByKey: true, because a worker has started on it; to remove that, run tundish --db t.db subscribe s --order-by-key=false",
		"s keeps its filter, because a worker has started on it; to remove that, run tundish --db t.db subscribe s --filter ''",
		"s keeps Share: inbox.One, Consume: inbox.OnAck, because a worker has started on it; to remove that, which stops its workers and abandons their unfinished jobs, " +
			"run tundish --db t.db subscribe s --share all --consume on-read --order-by-key=false",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// Rules: CMD-2.16
func TestCommandDoesNotTakeANameForAFlag(t *testing.T) {
	rules := ruleflags.WithDefaults(inbox.Rules{Queue: "q", Limit: 2})
	if got, want := (Caller{}).RemoveRules("-s", rules, "limit"), "tundish subscribe --limit 0 -- -s"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
