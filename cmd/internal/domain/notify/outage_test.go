package notify

import (
	"slices"
	"testing"
	"time"
)

// Rules: HEAL-3.4
func TestOnlyAnOutageOfTwoMinutesIsLong(t *testing.T) {
	var outage Outage
	for _, step := range []struct {
		second       int64
		isAway, want bool
	}{{0, true, false}, {119, true, false}, {120, false, false}, {121, true, false}, {241, true, true}, {242, false, false}} {
		if got := outage.Note(time.Unix(noon+step.second, 0), step.isAway); got != step.want {
			t.Errorf("%+v: got %t", step, got)
		}
	}
}

// Rules: HEAL-3.4
func TestAnOutageNeitherRepeatsNorLosesOtherNotifications(t *testing.T) {
	agenda := []Entry{{Key: "q", Text: "question"}, {Key: "n", Text: "note", Sent: noon}}
	m, sent := Memory{}.Next(agenda, noon)
	m = m.AfterFailure(sent[1], noon)

	for i, want := range []int{1, 0} {
		if m, sent = m.NextInOutage(Entry{Key: "agenda", Flickers: true}, noon+120); len(sent) != want {
			t.Errorf("reading %d gives %v", i, sent)
		}
	}
	if _, texts := nextTexts(m, agenda, noon+180); !slices.Equal(texts, []string{"tundish: note"}) {
		t.Errorf("after the outage, the user reads %q, want only the note whose command had failed", texts)
	}
}
