package inbox

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// historyOf plays events. Each letter adds an error, a postponement or a lost lease, and a space ends the round. The
// time and the attempt of a failure are its place among the events, from 1.
func historyOf(t *testing.T, events string) (history []Failure) {
	t.Helper()
	kinds := map[rune]FailureKind{'e': FailedWithError, 'p': Postponed, 'l': LeaseLost}
	for i, event := range events {
		if event == ' ' {
			for j := range history {
				history[j].RoundEnded = true
			}
			continue
		}
		argument, before := history, slices.Clone(history)
		history = AppendFailure(argument, Failure{Kind: kinds[event], At: int64(i + 1), Attempt: int64(i + 1)})
		if !slices.Equal(argument, before) {
			t.Fatalf("%q: AppendFailure modified its argument", events[:i+1])
		}
	}
	return history
}

// Rules: ACK-4.3, ACK-4.4
func TestAHistoryKeepsItsFirstAndLastFailures(t *testing.T) {
	for events, want := range map[string]string{ // each failure as ROUND.NUMBER and its kind
		"e":           "1.1e",
		"eeeee":       "1.1e 1.2e 1.3e 1.4e 1.5e",
		"eeeeee":      "1.1e 1.3e 1.4e 1.5e 1.6e",
		"leeeeeel":    "1.1l 1.5e 1.6e 1.7e 1.8l",
		"epppppe":     "1.1e 1.2p 1.3e",
		"pep":         "1.1p 1.2e 1.3p",
		"p p":         "1.1p 2.2p",
		"e   e":       "1.1e 2.2e",
		"ee eeeeee":   "1.1e 2.3e 2.5e 2.6e 2.7e 2.8e",
		"ee eeeeee e": "1.1e 2.6e 2.7e 2.8e 3.9e",
	} {
		var got []string
		for _, f := range historyOf(t, events) {
			got = append(got, fmt.Sprintf("%d.%d%.1s", f.Round, f.Number, f.Kind))
		}
		if text := strings.Join(got, " "); text != want {
			t.Errorf("%q: got %q, want %q", events, text, want)
		}
	}
}

// Rules: ACK-4.3
func TestPostponementsKeepTheFirstTimeAndTheLastAttempt(t *testing.T) {
	want := Failure{Kind: Postponed, Number: 2, Round: 1, At: 2, Attempt: 4}
	if got := historyOf(t, "eppp")[1]; got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// Rules: ACK-4.3
func TestAHistoryIsBoundedAndShowsWhenItsRoundBegan(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		events := "e"
		for range rng.IntN(40) {
			events += []string{"e", "e", "e", "p", "p", "l", " e"}[rng.IntN(7)]
		}
		history := historyOf(t, events)
		current := slices.IndexFunc(history, func(f Failure) bool { return !f.RoundEnded })
		roundBegan := int64(strings.LastIndex(events, " ") + 2)
		if len(history) > RecentFailures+2 || history[0].At != 1 || history[current].At != roundBegan {
			t.Fatalf("%q: got %+v", events, history)
		}
	}
}
