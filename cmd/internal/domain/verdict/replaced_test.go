package verdict

import (
	"slices"
	"testing"
)

// Rules: WATCH-2.5
func TestFailureIsReplacedOnlyIfNothingOfItStands(t *testing.T) {
	run := func(whole, test, lint Outcome) Run {
		return Run{Outcome: whole, Jobs: []Job{{Key: "test", Name: "test", Outcome: test, HasBegun: true}, {Key: "lint", Name: "lint", Outcome: lint, HasBegun: true}}}
	}
	red, green := run(HasFailed, HasFailed, Succeeded), run(Succeeded, Succeeded, Succeeded)
	for name, c := range map[string]struct {
		runs []Run
		want []int
	}{
		"the job passes later":     {[]Run{red, green}, []int{0}},
		"only a green job stands":  {[]Run{red, run(Succeeded, Succeeded, WasSkipped)}, []int{0}},
		"the job is skipped later": {[]Run{red, run(Succeeded, WasSkipped, Succeeded)}, nil},
		"nothing has failed":       {[]Run{green, green}, nil},
		"the only run has no jobs": {[]Run{{Outcome: HasFailed}}, nil},
	} {
		if got := ReplacedFailures(c.runs); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
