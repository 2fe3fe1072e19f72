package ruleflags

import (
	"math/rand"
	"slices"
	"strings"
	"testing"
	"testing/quick"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/rulestest"
)

// Rules: CMD-2.7
func TestChangeSetsItsRulesAndKeepsAllOthers(t *testing.T) {
	property := func(stored, values inbox.Rules, mask uint16) bool {
		change, want := Change{Values: values}, all(stored)
		for i, f := range all(values) {
			if mask>>i&1 == 1 {
				change.Names, want[i] = append(change.Names, f.Name), f
			}
		}
		got := change.Apply(stored)
		return got.Queue == stored.Queue && slices.Equal(all(got), want)
	}
	if err := quick.Check(property, &quick.Config{Rand: rand.New(rand.NewSource(1))}); err != nil {
		t.Error(err)
	}
}

// Rules: CMD-2.11
func TestOnlyZeroRulesGetTheirDefaults(t *testing.T) {
	if got := WithDefaults(inbox.Rules{Queue: "q"}); got != inbox.DefaultRules("q") {
		t.Errorf("got %+v", got)
	}
	rulestest.Each(t, func(t *testing.T, want inbox.Rules) {
		if got := WithDefaults(want); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	})
}

func TestRestoringUndoesOnlyWhatPreventsSharing(t *testing.T) {
	for _, row := range []struct {
		before, after inbox.Rules
		want          string
	}{
		{inbox.Rules{Share: inbox.One}, inbox.Rules{MaxAttempts: 5}, "--share one"},
		{inbox.Rules{Share: inbox.One}, inbox.Rules{Select: inbox.LatestPerKey}, "--share one --select since-last-read"},
		{inbox.Rules{Limit: 2}, inbox.Rules{Select: inbox.LatestPerKey}, "--limit 2"},
	} {
		if got := line(Restoring(WithDefaults(row.before), WithDefaults(row.after))); got != row.want {
			t.Errorf("got %q, want %q", got, row.want)
		}
	}
}

// Rules: PULL-10.14
func TestUnknownNamesAllSettingsOfANewerRelease(t *testing.T) {
	valid := inbox.DefaultRules("q").JSON()
	for stored, want := range map[string]string{
		valid: "", `{"que`: "", `{"queue":7}`: "", `{"queue":"q"}`: "",
		`{"queue":"q","rate":{"per":1},"colour":"red"}`:      `"colour", "rate"`,
		strings.Replace(valid, "since_last_read", "best", 1): `select "best"`,
	} {
		parsed, err := inbox.ParseRules(stored)
		if _, broken := inbox.RulesFor("q", parsed, err); Unknown(broken) != want {
			t.Errorf("%s: got %q, want %q", broken, Unknown(broken), want)
		}
	}
}
