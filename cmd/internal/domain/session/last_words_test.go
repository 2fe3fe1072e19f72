package session

import (
	"strings"
	"testing"
)

// Each letter is the answer of a turn, and a capital one ends a turn of the user's work.
// Rules: SEE-6.5
func TestLaterTurnsKeepTheFirstAndTheLatestWordsForTheUser(t *testing.T) {
	for turns, want := range map[string]struct{ kept, forUser string }{
		"A":       {"A", "A"},
		"x,y":     {"y", "y"},
		"A,x,y":   {"A y", "A"},
		"A,B":     {"A B", "B"},
		"A,B,C,D": {"A C D", "D"},
		"A,B,C,x": {"A C x", "C"},
		"A,x,B":   {"A B", "B"},
		"A,A,x":   {"A x", "A"},
		"A,":      {"A", "A"},
	} {
		var words LastWords
		for text := range strings.SplitSeq(turns, ",") {
			words = words.Then(text, text < "a")
		}
		if kept := strings.Join(append(words.Earlier, words.Text), " "); kept != want.kept || words.ForUser() != want.forUser {
			t.Errorf("after %q, the words are %+v, want %+v", turns, words, want)
		}
	}
}
