package forge

import (
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"
	"testing"
	"testing/iotest"
	"time"
	"unicode/utf8"

	"github.com/tundish-go/tundish/domain"
)

const logFailed = "##[error]Process completed with exit code 1.\n"

// logAt puts a time before each line.
func logAt(second int64, text string) string {
	var log strings.Builder
	for line := range strings.Lines(text) {
		log.WriteString(time.Unix(second, 5e8).UTC().Format("2006-01-02T15:04:05.0000000Z ") + line)
	}
	return log.String()
}

func logOfStep(output string) string {
	return "##[group]Run make\nerror: only the script says so\nshell: /usr/bin/bash -e {0}\n##[endgroup]\n" + output
}

func logNoise(format string) string {
	var log strings.Builder
	for i := range 150 {
		fmt.Fprintf(&log, format+"\n", i)
	}
	return log.String()
}

// Rules: WATCH-7.2
func TestExcerptQuotesTheFailingStep(t *testing.T) {
	const exit, cleanup = "\nProcess completed with exit code 1.", "Post job cleanup.\ngit version\n"
	for name, c := range map[string]struct{ log, want string }{
		"empty":            {"", ""},
		"between others":   {logOfStep("fine\n") + logOfStep("cause\n"+logFailed) + logOfStep("upload\n") + cleanup, "cause" + exit},
		"first of two":     {logOfStep("cause\n"+logFailed) + logOfStep("no report\n"+logFailed), "cause" + exit},
		"marked but green": {logOfStep("##[error]a.go:1: note\nok\n") + logOfStep("cause\n"+logFailed), "cause" + exit},
		"an action":        {"##[group]Run a/b@v1\nwith:\n  c: d\n##[endgroup]\n##[error]cause\n" + logOfStep(logFailed), "cause"},
		"in the setup":     {"##[error]no such action\n" + cleanup, "no such action"},
		"in the cleanup":   {logOfStep("fine\n") + "Post job cleanup.\n##[error]cause\n", "cause"},
		"no mark":          {logOfStep("fine\n") + logOfStep("waiting\n") + cleanup, "waiting"},
		"a script's group": {logOfStep("one\n##[group]Run tests\ntwo\n##[endgroup]\n" + logFailed), "one\ntwo" + exit},
		"for a terminal":   {"10%\r\x1b[31mca\x1b[0muse\u202e\x00 \xff\r\n", "cause \ufffd"},
		"long progress":    {strings.Repeat("10%\r", 5000) + "cause\n", "cause"},
		"long line":        {strings.Repeat("ä", 5000) + "\nnext", strings.Repeat("ä", 198) + "…\nnext"},
		"repeated lines":   {"cause\n" + strings.Repeat("again\n\n##[debug]x\n", 100), "cause\nagain"},
	} {
		if got, err := ExcerptSince(strings.NewReader("\ufeff"+logAt(1, c.log)), 0, 2500); got != c.want || err != nil {
			t.Errorf("%s: got %q, %v; want %q", name, got, err, c.want)
		}
	}
}

func TestExcerptPassesAStepThatMayFail(t *testing.T) {
	log := logAt(10, logOfStep("allowed\n")) + logAt(20, logFailed+logOfStep("cause\n"+logFailed))
	for start, want := range map[int64]string{0: "allowed", 10: "allowed", 20: "cause", 99: "allowed"} {
		if got, _ := ExcerptSince(strings.NewReader(log), start, 500); !strings.HasPrefix(got, want) {
			t.Errorf("from %d: got %q, want %q", start, got, want)
		}
	}
}

// Rules: WATCH-7.2
func TestExcerptFindsTheFirstErrorInALongStep(t *testing.T) {
	harmless := "Compiling quick-error v2\n0 failed\na.c:1:2: warning: unused\n"
	misleading := harmless + "ERROR: a test provokes this\n##[error]a_test.go:3: so far so good\n"
	for before, causes := range map[string][]string{
		harmless: {"upload failed: CAUSE"},
		harmless + "retrying after an error\n": {
			"##[error]CAUSE", "TypeError: CAUSE", "#9 1.25 [LOAD] Error: CAUSE", "cart.py:3:1: F401 CAUSE", "npm error CAUSE",
			"CAUSE\nmake[1]: *** [all] Error 2", "@@ -1 +1 @@\n-CAUSE", "  ✗ CAUSE",
		},
		misleading: {
			"    cart_test.go:9: CAUSE\n--- FAIL: TestTotal (0.00s)", "panic: CAUSE", "E       assert CAUSE", "not ok 3 CAUSE",
			"\x1b[31merror[E0308]\x1b[0m: CAUSE", "thread 'total' panicked at cart.rs:1:1:\nCAUSE", "cart.c:3:1: error: CAUSE",
			"cart.ts(3,1): error TS2322: CAUSE", "  3:1  error  CAUSE", "  ● cart › total\nCAUSE", "  1 failing\nCAUSE",
			"[ERROR] /src/Cart.java:[3,1] CAUSE", "CartTest > total() FAILED\nCAUSE", "Failures:\nCAUSE",
		},
	} {
		for _, cause := range causes {
			output := before + logNoise("building part %d") + cause + "\n" + logNoise("testing part %d") +
				strings.ReplaceAll(cause, "CAUSE", "LATER") + "\n" + logNoise("removing part %d") + logFailed
			for _, limit := range []int{2 * minQuote, 2500} {
				got, _ := ExcerptSince(strings.NewReader(logAt(1, logOfStep(output))), 0, limit)
				if !strings.Contains(got, "CAUSE") || !strings.Contains(got, "\n[...]\nremoving") ||
					!strings.HasSuffix(got, "part 149\nProcess completed with exit code 1.") || len(got) > limit {
					t.Errorf("%q in %d bytes:\n%s", cause, limit, got)
				}
			}
		}
	}
}

// Rules: WATCH-7.2
func TestExcerptRanksLinesOfAStepThatIsTooLongToHold(t *testing.T) {
	noise := strings.Repeat(logNoise("building part %d"), 20)
	for name, output := range map[string]string{
		"the first of many":       noise + "error: in CAUSE\n" + strings.Repeat(logNoise("error: in part %d"), 20),
		"a rare one among many":   logNoise("ERROR retrying request %d") + "fatal: CAUSE\n" + logNoise("ERROR retrying request %d") + noise,
		"red without such a word": noise + "\x1b[1;31mCAUSE\x1b[0m\n" + noise,
		"what leads to an error":  noise + "CAUSE\nit has failed\n" + noise,
		"after a repeated one":    strings.Repeat("error: the same sentence comes once more\nx\n", 9) + "CAUSE is in a line that is longer than the others, and has no sign\n" + strings.Repeat("error: the same sentence comes once more\nx\n", 30),
		"among warnings":          logNoise("a.c:%d: warning: unused error") + "b.c:1: CAUSE\n" + noise,
		"before a long trace":     "TypeError: CAUSE\n" + strings.Repeat(logNoise(" at run (node_modules/a.js:%d)"), 20),
	} {
		got, _ := ExcerptSince(strings.NewReader(logAt(1, logOfStep(output+logFailed))), 0, 600)
		if !strings.Contains(got, "CAUSE") || !strings.HasSuffix(got, "\nProcess completed with exit code 1.") || len(got) > 600 {
			t.Errorf("%s:\n%s", name, got)
		}
	}
}

// Rules: WATCH-7.2
func TestExcerptShortensPaddingOnlyForLackOfRoom(t *testing.T) {
	const padded = "=============== FAILURES\n-           got:            1\n  |            ^ here\n"
	const shortened = "======== FAILURES\n-           got:        1\n  |            ^ here\n"
	for before, want := range map[string]string{"": padded, logNoise("building part %d"): shortened} {
		got, _ := ExcerptSince(strings.NewReader(logAt(1, logOfStep(before+padded+logFailed))), 0, 600)
		if !strings.Contains(got, want) {
			t.Errorf("got\n%s\nwant in it\n%s", got, want)
		}
	}
}

func TestExcerptKeepsWhatABrokenDownloadGave(t *testing.T) {
	got, err := ExcerptSince(io.MultiReader(strings.NewReader("error: cause"), iotest.ErrReader(io.ErrUnexpectedEOF)), 0, 500)
	if got != "error: cause" || !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("got %q, %v", got, err)
	}
}

// logProbe is an empty reader that notes the size of the live heap.
type logProbe struct{ heap int64 }

func (p *logProbe) Read([]byte) (int, error) {
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	p.heap = int64(stats.HeapAlloc)
	return 0, io.EOF
}

// Rules: WATCH-7.2
func TestExcerptNeedsConstantMemory(t *testing.T) {
	size := 8 << 20
	if os.Getenv("TUNDISH_SLOW") != "" {
		size = 200 << 20
	}
	for name, part := range map[string]string{
		"lines":    logAt(1, logNoise("building part %d of a project with very many parts")),
		"errors":   logAt(1, logNoise("error: part %d")),
		"long":     logAt(1, logOfStep(strings.Repeat(logNoise("error %d "+strings.Repeat("x", 4000)), 7)+logFailed)),
		"one line": strings.Repeat("x", 1<<16),
	} {
		var before, after logProbe
		parts := []io.Reader{&before}
		for range size / len(part) {
			parts = append(parts, strings.NewReader(part))
		}
		got, err := ExcerptSince(io.MultiReader(append(parts, &after, strings.NewReader("\nthe end"))...), 0, 2500)
		if grown := after.heap - before.heap; err != nil || !strings.HasSuffix(got, "the end") && name != "long" || grown > 2<<20 {
			t.Errorf("%s: the heap grew by %d bytes; got %q, %v", name, grown, got, err)
		}
	}
}

func FuzzExcerpt(f *testing.F) {
	f.Add(logAt(1, logOfStep("\x1b[31merror: ä\r\n at a.js:1\n"+logFailed)), int16(100))
	f.Add("##[group]Run \n##[error]\n\xff\x1b]8;;\n##[endgroup]", int16(-1))
	f.Fuzz(func(t *testing.T, log string, limit int16) {
		got, err := ExcerptSince(strings.NewReader(log), 1, int(limit))
		if err != nil || len(got) > max(0, int(limit)) || !utf8.ValidString(got) || strings.ContainsFunc(got, domain.Hidden) {
			t.Fatalf("got %q, %v", got, err)
		}
		if again, _ := ExcerptSince(iotest.OneByteReader(strings.NewReader(log)), 1, int(limit)); again != got {
			t.Fatalf("got %q at once, and %q byte by byte", got, again)
		}
	})
}
