package inbox

import (
	"slices"
	"testing"
)

// The limit of a pull holds where the rules allow more, except for latest, which would skip
// what does not fit.
// Rules: RPC-3.1
func TestLimitOfAPullHoldsExceptForLatest(t *testing.T) {
	for _, test := range []struct {
		choose       Select
		rules, given int64
		want         string
	}{
		{SinceLastRead, 0, 0, "a b c"},
		{SinceLastRead, 0, 1, "a"},
		{SinceLastRead, 2, 1, "a"},
		{SinceLastRead, 1, 2, "a"},
		{Latest, 2, 1, "b c"},
	} {
		rules := rulesWith(func(r *Rules) { r.Select, r.Limit = test.choose, test.rules })
		w := Window{Bound: boundWith(rules, 0), Limit: test.given, Items: []ScannedItem{match(1, "a"), match(2, "b"), match(3, "c")}, Through: 3}
		if test.choose == Latest {
			slices.Reverse(w.Items)
		}
		p := NewPlanner(1024, now)
		p.Add(w)
		got := ""
		for _, text := range p.Plan().Batches[0].Texts {
			got += " " + text
		}
		if got != " "+test.want {
			t.Errorf("%+v: %s", test, got)
		}
	}
}
