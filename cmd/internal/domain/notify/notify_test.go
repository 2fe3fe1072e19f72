package notify

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

const noon = 1_797_505_200

func nextTexts(m Memory, entries []Entry, now int64) (_ Memory, texts []string) {
	m, notifications := m.Next(entries, now)
	for _, n := range notifications {
		texts = append(texts, n.Text)
	}
	return m, texts
}

// Rules: NOTIFY-2.1, NOTIFY-4.1
func TestEachEntryIsToldOnce(t *testing.T) {
	dialog, note, old := Entry{Key: "d", Text: "-dialog"}, Entry{Key: "n", Text: "note", Sent: noon}, Entry{Key: "o", Text: "old", Sent: noon - newsSeconds}
	var m Memory
	for i, step := range []struct {
		name    string
		entries []Entry
		want    string
	}{
		{"a dialog twice, and an old message", []Entry{dialog, dialog, old}, "tundish: -dialog"},
		{"a new message", []Entry{note, dialog, old}, "tundish: note"},
		{"all entries are gone", nil, ""},
		{"they come back", []Entry{note, dialog}, "tundish: -dialog"}, // another dialog, but the same message after an undo
		{"the old message begins to block", []Entry{{Key: "o", Text: "blocks"}}, "tundish: blocks"},
		{"it is only an old message again", []Entry{old}, ""},
	} {
		var texts []string
		if m, texts = nextTexts(m, step.entries, noon+int64(i)); strings.Join(texts, ",") != step.want {
			t.Errorf("%s: %q, want %q", step.name, texts, step.want)
		}
	}
	if m, _ = m.Next(nil, noon+newsSeconds); len(m.Notified) != 0 {
		t.Errorf("%v is still remembered", m.Notified)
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
		m, texts = nextTexts(m, entries, now)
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
	m, entries := Memory{FullBurstAt: noon + 86400}, []Entry{{Key: "d"}}
	m, _ = m.Next(entries, noon)
	if _, texts := nextTexts(m, entries, noon+Pause); len(texts) != 1 {
		t.Errorf("%q", texts)
	}
}

// Rules: NOTIFY-2.3
func TestAFailedNotificationComesAgainLessAndLessOften(t *testing.T) {
	var m Memory
	var tries, awaited []int64
	entries := []Entry{{Key: "n", Sent: noon}}
	for now := int64(noon); now < noon+86400; now++ {
		var due []Notification
		if m, due = m.Next(entries, now); len(due) == 0 {
			continue
		}
		if tries = append(tries, now-noon); len(tries) < 7 {
			m = m.AfterFailure(due[0], now)
		}
		if m.RetriesSoon() {
			awaited = append(awaited, now-noon)
		}
	}
	if want := []int64{0, 15, 75, 315, 1275, 3075, 4875}; !slices.Equal(tries, want) || !slices.Equal(awaited, want[:3]) {
		t.Errorf("it was tried after %v seconds, and the notifier stayed after %v", tries, awaited)
	}
}

// Rules: NOTIFY-2.3
func TestARetryCoversCountedEntriesAndEndsWithItsEntry(t *testing.T) {
	entries := []Entry{{Key: "a", Text: "a"}, {Key: "b", Text: "b"}, {Key: "c", Text: "c"}}
	m, due := Memory{FullBurstAt: noon + (Burst-1)*Pause}.Next(entries, noon)
	m, texts := nextTexts(m.AfterFailure(due[0], noon), entries[1:], noon+2*Pause)
	if !slices.Equal(texts, []string{"tundish: b", "tundish: c"}) {
		t.Errorf("the retries are %q", texts)
	}
	if m, _ = m.Next(nil, noon+3*Pause); len(m.Retries) != 0 {
		t.Errorf("%v is still remembered", m.Retries)
	}
}

// Rules: NOTIFY-5.2
func TestAVariableWithoutAShellIsFound(t *testing.T) {
	for line, bare := range map[string]bool{
		`notify-send|$TUNDISH_TEXT`:                      true,
		`notify-send|-c|im|"${TUNDISH_TEXT}"`:            true,
		`curl|-d|text=$TUNDISH_TEXT|https://example.com`: true,
		`sh|notify.sh|$TUNDISH_TEXT`:                     true,
		`sh|notify.sh|Agents: $TUNDISH_TEXT`:             true,
		`env|DISPLAY=:0|notify-send|Hi $TUNDISH_TEXT`:    true,
		`env|-S|notify-send ${TUNDISH_TEXT}`:             false,
		`env|DISPLAY=:0|sh|-c|say "$TUNDISH_TEXT"`:       false,
		`sh|-c|notify-send -- "$TUNDISH_TEXT"`:           false,
		`timeout|5|/bin/bash|-lc|say ${TUNDISH_TEXT}`:    false,
		`pwsh|-Command|msg $env:TUNDISH_TEXT`:            false,
		`curl|--data-binary|@-|https://example.com`:      false,
	} {
		if (UnexpandedVariable(strings.Split(line, "|")) != "") != bare {
			t.Errorf("%s: want %t", line, bare)
		}
	}
}

// Rules: SEE-4.1
func TestARedCommitIsNotifiedOnceAlthoughItsAgentWorksInBetween(t *testing.T) {
	red := []Entry{{Key: "red", Text: "red", Once: true}}
	memory, first := Memory{}.Next(red, noon)
	away, _ := memory.Next(nil, noon+1)
	if _, again := away.Next(red, noon+newsSeconds); len(first) != 1 || len(again) != 0 {
		t.Errorf("it is notified %d times, and then %d", len(first), len(again))
	}

	away, _ = memory.AfterFailure(first[0], noon).Next(nil, noon+1)
	if _, again := away.Next(red, noon+newsSeconds); len(again) != 1 {
		t.Errorf("after a failed command, it is notified %d times", len(again))
	}
}

// Rules: SEE-4.5
func TestAFlickeringEntryWhoseCommandHasFailedIsNotifiedWhenItReturns(t *testing.T) {
	poller := []Entry{{Key: "poller", Text: "poller", Flickers: true}}
	memory, first := Memory{}.Next(poller, noon)
	memory, _ = memory.AfterFailure(first[0], noon).Next(poller, noon+1)
	memory, _ = memory.Next(nil, noon+2)
	if _, again := memory.Next(poller, noon+3); len(again) != 1 {
		t.Errorf("it is notified %d times", len(again))
	}
}

// Rules: NOTIFY-2.2, NOTIFY-3.1
func TestOnlyEntriesBeyondTheBurstAreHeldBack(t *testing.T) {
	var m Memory
	var entries []Entry
	for n := 1; n <= Burst+1; n++ {
		entries = append(entries, Entry{Key: fmt.Sprint(n), Sent: noon})
		if m, _ = m.Next(entries, noon); m.HoldsBack(entries, noon) != (n > Burst) {
			t.Errorf("entry %d is held back: %t", n, n <= Burst)
		}
	}
	if m, _ = m.Next(entries, noon+Pause); m.HoldsBack(entries, noon+Pause) {
		t.Error("an entry is held back after its notification")
	}
}
