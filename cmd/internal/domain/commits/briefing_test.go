package commits

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: WORK-8.3, WORK-8.19
func TestWhatAnAttemptIsTold(t *testing.T) {
	topics := regexp.MustCompile(`undone|make has failed \(exit status 2\)|ends with:\n\nFAIL|do not start over|check that \.gitignore|cut off`)
	row := table.Of(t, Briefing{}, func(b Briefing) string { return strings.Join(topics.FindAllString(b.String(), -1), "; ") })
	doubts := []Doubt{{Path: "a", Kind: Staged}}

	row("an undo", "undone", func(b *Briefing) { b.WasUndone = true })
	row("a crash", "cut off", func(b *Briefing) { b.WasCutOff = true })
	row("a silent check", "make has failed (exit status 2)", func(b *Briefing) { b.Step, b.State = "make", "exit status 2" })
	row("a question", "do not start over; check that .gitignore", func(b *Briefing) { b.Doubts = doubts })
	row("a check, a question and a crash", "make has failed (exit status 2); ends with:\n\nFAIL; check that .gitignore; cut off", func(b *Briefing) {
		*b = Briefing{Step: "make", State: "exit status 2", Output: "FAIL", Doubts: doubts, WasCutOff: true}
	})

	if text := (Briefing{}).String(); text != "" {
		t.Errorf("the first attempt reads %q", text)
	}
}

// Rules: WORK-8.18
func TestEachFileIsListedUnderItsKindOfDoubt(t *testing.T) {
	const staged, uncovered, namesake = "staged. They will not be committed while git ignores them", "and no longer does", "If it is source code, it may simply stay"
	for _, c := range []struct {
		doubt             Doubt
		explanation, line string
	}{
		{Doubt{Path: "a.log", Kind: Staged}, staged, `- "a.log"`},
		{Doubt{Path: ".env", Kind: Staged, WasIgnored: true}, "staged. They will not be committed, whatever you do", `- ".env"`},
		{Doubt{Path: "a\nb", Kind: Uncovered, WasIgnored: true}, uncovered, `- "a\nb"`},
		{Doubt{Path: ".env", Kind: Uncovered, Origin: ".env", WasIgnored: true}, uncovered, `- ".env"`},
		{Doubt{Path: "keys/a", Kind: Uncovered, Origin: "keys", WasIgnored: true}, uncovered, `- "keys/a"`},
		{Doubt{Path: "certs/a", Kind: Uncovered, Origin: "keys", WasIgnored: true}, uncovered, `- "certs/a" (it or its folder has moved here from "keys")`},
		{Doubt{Path: "src/a", Kind: Lookalike, Origin: "draft/a"}, namesake, `- "src/a" ("draft/a" has vanished)`},
		{Doubt{Path: "a.bak", Kind: Lookalike, Origin: "a", IsCopy: true}, "copies of ignored files", `- "a.bak" (a copy of "a")`},
	} {
		paragraphs := strings.Split(Briefing{Doubts: []Doubt{c.doubt}}.String(), "\n\n")[3:]
		explanation, line, _ := strings.Cut(paragraphs[0], "\n")
		if len(paragraphs) != 1 || !strings.Contains(explanation, c.explanation) || line != c.line {
			t.Errorf("%+v: got %q", c.doubt, paragraphs)
		}
	}
}

// Rules: WORK-8.18
func TestTheRequestSaysWhoCommitsAndWhyARenamedFileIsListed(t *testing.T) {
	text := Briefing{Doubts: []Doubt{{Path: "dev.env", Kind: Lookalike, Origin: ".env"}}}.String()
	for _, want := range []string{
		"committed for you, so do not stage or commit anything yourself", "do not delete them",
		"has the name of an ignored file that has vanished", "that file under a new name",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the request lacks %q: %s", want, text)
		}
	}
}

// Rules: WORK-8.18
func TestOnlyFilesThatStayOutAreCounted(t *testing.T) {
	for kind, lastLine := range map[DoubtKind]string{Staged: "- and 2 more", Uncovered: "- and 2 more", Lookalike: `- "51" ("" has vanished)`} {
		var briefing Briefing
		for i := range maxListedDoubts + 2 {
			briefing.Doubts = append(briefing.Doubts, Doubt{Path: fmt.Sprint(i), Kind: kind, WasIgnored: kind == Uncovered})
		}
		if text := briefing.String(); !strings.HasSuffix(text, lastLine) {
			t.Errorf("kind %d: got %s", kind, text)
		}
	}
}
