package forge

import (
	"slices"
	"strings"
	"testing"
)

func expectEach(t *testing.T, want bool, rule func(string) bool, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if got := rule(text); got != want {
			t.Errorf("%q: got %t", text, got)
		}
	}
}

func TestALineLooksLikeAnErrorByItsWordsAndSigns(t *testing.T) {
	looksLikeError := func(line string) bool {
		features := parseFeatures(line)
		return features.looksLikeError()
	}
	expectEach(t, true, looksLikeError, "expected 3", "error 42", "✗ adds", "@@ -1 +1", "TypeError: x", "IOException", "cart.go:12", "cart.ts(12,9)")
	expectEach(t, false, looksLikeError, "0 errors", "no errors", "warning: missing 3", "✓ rejects invalid input", "localhost:80", "wait.:3", "song.mp3", "cart.go:main")
}

func TestLinesAreOfOneKindIfTheirFirstTwoWordsAre(t *testing.T) {
	isAlike := func(line string) bool { return parseFeatures(line).kind == parseFeatures("FAIL test one").kind }
	expectEach(t, true, isAlike, "FAIL test two", "12 --- fail test")
	expectEach(t, false, isAlike, "FAIL build one")
}

func TestRedIsRecognizedInEachOfItsCodes(t *testing.T) {
	expectEach(t, true, hasRedColor, "\x1b[1;31mx", "\x1b[41mx", "\x1b[0m\x1b[91mx")
	expectEach(t, false, hasRedColor, "\x1b[32mx", "31m")
}

func TestOnlyATimeInUTCIsATimestamp(t *testing.T) {
	expectEach(t, true, isTimestamp, "2026-01-02T15:04:05.123Z")
	expectEach(t, false, isTimestamp, "2026/01/02T15:04:05Z", "2026-01-02_15:04:05Z", "2026-01-02T15:04:05+01:00")
}

func TestARunGroupBeginsAStepIfItIsEmptyOrEchoesSettings(t *testing.T) {
	beginsStep := func(group string) bool {
		excerpt, err := ExcerptSince(strings.NewReader("earlier\n##[group]"+group+"\n##[endgroup]\n##[error]broken\n"), 0, 1000)
		return err == nil && excerpt == "broken"
	}
	expectEach(t, true, beginsStep, "Run make", "Run make\nenv:\n  CI: true")
	expectEach(t, false, beginsStep, "Run make\ncompiling", "Settings\nenv:")
}

func TestTheExcerptIsOfTheStepThatMostLikelyFailed(t *testing.T) {
	const stamp, nextStep = "2026-01-02T15:04:05Z ", "##[group]Run make\n##[endgroup]\n"
	const passesWithError = "##[error]first\n" + stamp + "done\n"
	isOfFirstStep := func(log string) bool {
		excerpt, err := ExcerptSince(strings.NewReader(log), 0, 1000)
		return err == nil && strings.HasPrefix(excerpt, "first")
	}
	expectEach(t, true, isOfFirstStep,
		"first\n"+nextStep, // the second has printed nothing
		passesWithError+nextStep+"second\n",
		"##[error]first\nits second line\n"+nextStep+"##[error]second\n",
		"##[error]first\n"+stamp+"\n"+stamp+nextStep+"##[error]second\n",
	)
	expectEach(t, false, isOfFirstStep, passesWithError+"its second line\n"+nextStep+"##[error]second\n")
}

func stepOf(output string) *logStep {
	var step logStep
	for line := range strings.SplitSeq(output, "\n") {
		step.add(line, true, false)
	}
	return &step
}

func TestAChangedLineWeighsAndAnExitCodeDoesNot(t *testing.T) {
	lastLineWeighs := func(output string) bool {
		step := stepOf(output)
		return step.lines[step.count-1].weight > 0
	}
	expectEach(t, true, lastLineWeighs, "@@ -1 +1 @@\n-old", "@@ -1 +1 @@\n+new")
	expectEach(t, false, lastLineWeighs, "@@ -1 +1 @@\n same", "list\n- one", logFailed, "done\n##[error]")
}

func TestPlainLinesDoNotWeakenAnErrorThatBeginsAlike(t *testing.T) {
	if step := stepOf("test cart one\ntest cart two failed"); step.lines[1].weight != 1 {
		t.Errorf("the error weighs %v", step.lines[1].weight)
	}
}

func TestTheLastLinesAndTheTopErrorRankFirst(t *testing.T) {
	long := strings.Repeat(" word", 70)
	var numbers []int
	for _, line := range stepOf("##[error]fatal" + long + "\na\nerror\nb\nc\nlast but one" + long + "\nlast" + long).rankedLines()[:3] {
		numbers = append(numbers, line.number)
	}
	if !slices.Equal(numbers, []int{7, 6, 1}) {
		t.Errorf("the lines %v rank first", numbers)
	}
}

func TestRepeatedLinesOnlyFillTheRoomThatIsLeft(t *testing.T) {
	const repeated = "retrying the download"
	output := strings.Join([]string{"connecting to the host", "one", repeated, "two", repeated, "end"}, "\n")
	for limit, want := range map[int]string{1000: output, 75: strings.Replace(output, repeated, excerptGap, 1)} {
		if got := stepOf(output).excerpt(limit); got != want {
			t.Errorf("in %d bytes: got %q, want %q", limit, got, want)
		}
	}
}

func TestOnlyPaddingIsShortened(t *testing.T) {
	if got := shortenPadding("total ............ 10000000000"); got != "total ........ 10000000000" {
		t.Errorf("got %q", got)
	}
}
