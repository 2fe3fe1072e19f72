package forge

import (
	"strings"
	"testing"
)

func TestAListOfNamesCountsThoseThatDoNotFit(t *testing.T) {
	fits := strings.Repeat("x", maxNames-len(", "))
	if got, want := nameList([]string{fits, "b", "c"}), fits+" and 2 more"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAShortListNamesThreeChecksAndCountsTheOthers(t *testing.T) {
	for count, want := range map[int]string{3: "a, b, c", 5: "a, b, c and 2 more"} {
		red := make([]redCheck, count)
		for i := range red {
			red[i].Name = "abcde"[i : i+1]
		}
		if got := shortNameList(red); got != want {
			t.Errorf("%d checks: got %q, want %q", count, got, want)
		}
	}
}
