//go:build unix

package agent

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/tundish-go/tundish/domain"
)

// The times in testdata/limit, in Unix seconds.
const (
	claudeReset    = 1798230683
	primaryReset   = 1798234269
	secondaryReset = 1798493469
)

// recordedLines returns the parts of a host's transcript by name.
func recordedLines(t *testing.T, host string) map[string]string {
	t.Helper()
	archive, err := txtar.ParseFile(filepath.Join("testdata", "limit", host+".txtar"))
	if err != nil {
		t.Fatal(err)
	}
	parts := map[string]string{}
	for _, file := range archive.Files {
		parts[file.Name] = string(file.Data)
	}
	return parts
}

func checkLimit(t *testing.T, host, name, transcript string, reset int64) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "transcript.jsonl")
	if err := os.WriteFile(path, []byte(transcript), 0o600); err != nil {
		t.Fatal(err)
	}
	var want time.Time
	if reset != 0 {
		want = time.Unix(reset, 0)
	}
	if got := (Host{Name: host}).LimitedUntil(path); !got.Equal(want) {
		t.Errorf("%s, %s: limited until %v, not %v", host, name, got, want)
	}
}

func TestLimitedUntil_FollowsTheLastTurn(t *testing.T) {
	for host, reset := range map[string]int64{"claude-code": claudeReset, "codex": primaryReset} {
		p := recordedLines(t, host)
		answered, limited := p["prompt"]+p["answer"]+p["end"], p["prompt"]+p["limit"]
		quoting := func(lines string) string {
			return strings.Replace(p["prompt"], `:"limit"`, ":"+domain.JSON(lines), 1)
		}
		long := quoting(strings.Repeat("x", limitTail/2))
		for name, c := range map[string]struct {
			transcript string
			reset      int64
		}{
			"empty":                  {"", 0},
			"no JSON":                {"rate_limit \"assistant\" usage_limit_exceeded\n\x00", 0},
			"answered":               {answered, 0},
			"limited":                {answered + limited, reset},
			"limited after a tool":   {p["prompt"] + p["answer"] + p["limit"], reset},
			"a new turn has begun":   {limited + p["prompt"], reset},
			"half a line follows":    {limited + p["answer"][:len(p["answer"])/2], reset},
			"the model answers":      {limited + p["prompt"] + p["answer"], 0},
			"answered since":         {limited + answered, 0},
			"a prompt quotes limits": {answered + quoting(p["limit"]), 0},
			"a prompt quotes a turn": {limited + quoting(answered), reset},
			"a long transcript":      {long + long + limited + long, reset},
			"before the tail":        {limited + long + long, 0},
		} {
			checkLimit(t, host, name, c.transcript, c.reset)
		}
		checkLimit(t, "gemini", "the transcript of "+host, limited, 0)
	}
}

func TestLimitedUntil_ClaudeCode(t *testing.T) {
	p := recordedLines(t, "claude-code")
	limit, answer := p["limit"], p["answer"]
	ofSubagent := strings.NewReplacer(`"isSidechain":false`, `"isSidechain":true`).Replace
	ending := func(field string) string { return strings.Replace(limit, `"error":"rate_limit",`, field, 1) }
	checkLimit(t, "claude-code", "a subagent is limited", answer+ofSubagent(limit), 0)
	checkLimit(t, "claude-code", "a subagent answers", limit+ofSubagent(answer), claudeReset)
	checkLimit(t, "claude-code", "another error", limit+ending(`"error":"server_error",`), 0)
	checkLimit(t, "claude-code", "the host speaks for the model", limit+ending(""), claudeReset)
	checkLimit(t, "claude-code", "no time", limit+strings.ReplaceAll(limit, "resetsAt", "other"), 0)
}

func TestLimitedUntil_Codex(t *testing.T) {
	p := recordedLines(t, "codex")
	limit := p["limit"]
	used := func(primary, secondary string) string {
		return strings.NewReplacer(`percent":100.0`, `percent":`+primary, `percent":40.0`, `percent":`+secondary).Replace(limit)
	}
	checkLimit(t, "codex", "the week is used up", used("12.5", "100.0"), secondaryReset)
	checkLimit(t, "codex", "both windows are used up", used("100.0", "100.0"), secondaryReset)
	checkLimit(t, "codex", "no window is used up", limit+used("12.5", "40.0"), 0)
	checkLimit(t, "codex", "no usage is reported", strings.SplitAfter(limit, "\n")[1], 0)
	checkLimit(t, "codex", "the model calls a tool", limit+p["call"], 0)
	checkLimit(t, "codex", "another error", limit+p["error"], 0)
	checkLimit(t, "codex", "an error with details", limit+strings.Replace(p["error"], `"other"`, `{"failed":{}}`, 1), 0)
	checkLimit(t, "codex", "interrupted", limit+strings.Replace(p["end"], "task_complete", "turn_aborted", 1), 0)
}

// A FIFO or a device has the size 0, so it shows no limit even if it is read. That is why the test
// also asks the function that reads.
func TestLimitedUntil_ReadsOnlyRegularFiles(t *testing.T) {
	folder := t.TempDir()
	fifo := filepath.Join(folder, "fifo")
	if err := syscall.Mkfifo(fifo, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{"", folder, fifo, os.DevNull, filepath.Join(folder, "missing")} {
		if got := (Host{Name: "codex"}).LimitedUntil(path); !got.IsZero() {
			t.Errorf("%q: limited until %v", path, got)
		}
		if text, changed := transcriptTail(path, limitTail); text != nil || !changed.IsZero() {
			t.Errorf("%q was read as a transcript of %d bytes that changed at %v", path, len(text), changed)
		}
	}
}
