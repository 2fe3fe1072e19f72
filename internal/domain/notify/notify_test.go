package notify

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

const noon = 1_797_505_200

// Rules: NOTIFY-2.1, NOTIFY-4.1
func TestEachEntryIsToldOnce(t *testing.T) {
	dialog, note, old := Entry{Key: "d", Text: "-dialog"}, Entry{"n", "note", noon}, Entry{"o", "old", noon - recent}
	var m Memory
	for i, step := range []struct {
		entries []Entry
		want    string
	}{
		{[]Entry{dialog, dialog, old}, "tundish: -dialog"},
		{[]Entry{note, dialog, old}, "tundish: note"},
		{nil, ""},
		{[]Entry{note, dialog}, "tundish: -dialog"}, // another dialog, but the same message after an undo
		{[]Entry{{Key: "o", Text: "blocks"}}, "tundish: blocks"},
		{[]Entry{old}, ""},
	} {
		var texts []string
		if m, texts = m.Next(step.entries, noon+int64(i)); strings.Join(texts, ",") != step.want {
			t.Errorf("step %d: %q, want %q", i, texts, step.want)
		}
	}
	if m, _ = m.Next(nil, noon+recent); len(m.Told) != 0 {
		t.Errorf("%v is still remembered", m.Told)
	}
}

// Rules: NOTIFY-2.2
func TestAFloodIsLimitedAndLosesNothing(t *testing.T) {
	dice := rand.New(rand.NewPCG(40, 3))
	var m Memory
	var entries []Entry
	var runs []int64
	told := 0
	for now := int64(noon); now < noon+2000; now++ {
		if now < noon+1900 && dice.IntN(20) == 0 {
			for range dice.IntN(15) {
				entries = append(entries, Entry{Key: fmt.Sprint(len(entries)), Text: "x"})
			}
		}
		var texts []string
		m, texts = m.Next(entries, now)
		for _, text := range texts {
			more := 0
			_, _ = fmt.Sscanf(text, "tundish: x (and %d more)", &more)
			told, runs = told+1+more, append(runs, now)
		}
	}
	if told != len(entries) || len(runs) < 30 {
		t.Errorf("%d runs have told of %d entries of %d", len(runs), told, len(entries))
	}
	for i, from := range runs {
		for j, to := range runs[i:] {
			if int64(j) >= Burst+(to-from)/Pause {
				t.Fatalf("%d runs in %d seconds", j+1, to-from)
			}
		}
	}
}

// Rules: NOTIFY-2.2
func TestAClockThatGoesBackSilencesOnlyAMinute(t *testing.T) {
	m, entries := Memory{Rested: noon + 86400}, []Entry{{Key: "d"}}
	m, _ = m.Next(entries, noon)
	if _, texts := m.Next(entries, noon+Pause); len(texts) != 1 {
		t.Errorf("%q", texts)
	}
}
