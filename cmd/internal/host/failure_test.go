//go:build unix

package host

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

func failureIn(t *testing.T, host, transcript string) Failure {
	t.Helper()
	path := filepath.Join(t.TempDir(), "transcript.jsonl")
	if err := os.WriteFile(path, []byte(transcript), 0o600); err != nil {
		t.Fatal(err)
	}
	h, _ := Find(host)
	return h.LastFailure(path)
}

func checkLimit(t *testing.T, host, name, transcript string, reset int64) {
	t.Helper()
	var want time.Time
	if reset != 0 {
		want = time.Unix(reset, 0)
	}
	if got := failureIn(t, host, transcript).Reset; !got.Equal(want) {
		t.Errorf("%s, %s: limited until %v, not %v", host, name, got, want)
	}
}

func TestAUsageLimitCountsOnlyInTheLastTurn(t *testing.T) {
	for host, reset := range map[string]int64{"claude-code": claudeReset, "codex": primaryReset} {
		p := recordedLines(t, host)
		answered, limited := p["prompt"]+p["answer"]+p["end"], p["prompt"]+p["limit"]
		quoting := func(lines string) string {
			return strings.Replace(p["prompt"], `:"limit"`, ":"+domain.JSON(lines), 1)
		}
		long := quoting(strings.Repeat("x", failureTailBytes/2))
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

func TestClaudeCodeTellsTheResetOfItsOwnLimit(t *testing.T) {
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

func TestCodexTellsTheResetInItsWindows(t *testing.T) {
	p := recordedLines(t, "codex")
	limit := p["limit"]
	used := func(primary, secondary string) string {
		return strings.NewReplacer(`percent":100.0`, `percent":`+primary, `percent":40.0`, `percent":`+secondary).Replace(limit)
	}
	checkLimit(t, "codex", "the week is used up", used("12.5", "100.0"), secondaryReset)
	checkLimit(t, "codex", "both windows are used up", used("100.0", "100.0"), secondaryReset)
	day := time.Unix(1798230670, 0) // of the error, whose text says 9:31 PM
	inText := time.Date(day.Year(), day.Month(), day.Day(), 21, 32, 0, 0, time.Local).Unix()
	checkLimit(t, "codex", "no window is used up", limit+used("12.5", "40.0"), inText)
	checkLimit(t, "codex", "no usage is reported", strings.SplitAfter(limit, "\n")[1], inText)
	checkLimit(t, "codex", "the used window has reset", strings.Replace(limit, "1798234269", "1798230000", 1), inText)
	checkLimit(t, "codex", "the model calls a tool", limit+p["call"], 0)
	checkLimit(t, "codex", "another error", limit+p["error"], 0)
	checkLimit(t, "codex", "an error with details", limit+strings.Replace(p["error"], `"other"`, `{"failed":{}}`, 1), 0)
	checkLimit(t, "codex", "interrupted", limit+strings.Replace(p["end"], "task_complete", "turn_aborted", 1), 0)
}

// A FIFO or a device has the size 0, so it shows no limit even if it is read. That is why the test
// also asks the function that reads.
func TestOnlyARegularFileIsReadAsATranscript(t *testing.T) {
	folder := t.TempDir()
	fifo := filepath.Join(folder, "fifo")
	if err := syscall.Mkfifo(fifo, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{"", folder, fifo, os.DevNull, filepath.Join(folder, "missing")} {
		if got := Codex().LastFailure(path); got != (Failure{}) {
			t.Errorf("%q: %+v", path, got)
		}
		if text, changed := transcriptTail(path, failureTailBytes); text != nil || !changed.IsZero() {
			t.Errorf("%q was read as a transcript of %d bytes that changed at %v", path, len(text), changed)
		}
	}
}

// Rules: WAKE-10.1
func TestTheResetIsReadFromCodexsMessage(t *testing.T) {
	written := time.Date(2026, 12, 26, 1, 0, 0, 0, time.FixedZone("", -5*3600))
	for message, want := range map[string]string{
		"Upgrade to Pro or try again at 6:43 AM.":  "2026-12-26T06:44:00-05:00",
		"Try again at 12:05 PM.":                   "2026-12-26T12:06:00-05:00",
		"or try again at Dec 29th, 2026 8:43 PM.":  "2026-12-29T20:44:00-05:00",
		"or try again at Jan 1st, 2027 12:59 AM.":  "2027-01-01T01:00:00-05:00",
		"or try again later.":                      "0001-01-01T00:00:00Z",
		"or try again at Foo 31st, 2027 99:99 AM.": "0001-01-01T00:00:00Z",
	} {
		if got := resetInMessage(message, written).Format(time.RFC3339); got != want {
			t.Errorf("%q: %s, want %s", message, got, want)
		}
	}
}

// Rules: WAKE-10.1, WAKE-10.3
func TestEachErrorOfAHostHasItsKind(t *testing.T) {
	claude, codex := recordedLines(t, "claude-code"), recordedLines(t, "codex")
	claudeSays := func(code string) string {
		return strings.Replace(claude["error"], `"error":"unknown"`, `"error":"`+code+`"`, 1)
	}
	codexSays := func(info string) string { return strings.Replace(codex["error"], `"other"`, info, 1) }
	for _, c := range []struct {
		host, transcript string
		want             Failure
	}{
		{"claude-code", claude["login"], Failure{Code: "authentication_failed", Login: true}},
		{"claude-code", claude["error"], Failure{Code: "unknown"}},
		{"claude-code", claudeSays("cloud_credential_error"), Failure{Code: "cloud_credential_error", Login: true}},
		{"claude-code", claudeSays("account_on_hold"), Failure{Code: "account_on_hold", Login: true}},
		{"claude-code", claudeSays("verification_required"), Failure{Code: "verification_required", Login: true}},
		{"claude-code", claudeSays("billing_error"), Failure{Code: "billing_error", Limit: true}},
		{"claude-code", claudeSays("rate_limit"), Failure{Code: "rate_limit"}},
		{"codex", codex["login"], Failure{Code: "http_connection_failed", Login: true}},
		{"codex", codex["error"], Failure{Code: "other"}},
		{"codex", codexSays(`"unauthorized"`), Failure{Code: "unauthorized", Login: true}},
		{"codex", codexSays(`{"response_stream_disconnected":{"http_status_code":502}}`), Failure{Code: "response_stream_disconnected"}},
		{"codex", codexSays(`"usage_limit_exceeded"`), Failure{Code: "usage_limit_exceeded", Limit: true}},
	} {
		got := failureIn(t, c.host, c.transcript)
		if !strings.Contains(c.transcript, got.At.Format("2006-01-02T15:04:05.000Z")) {
			t.Errorf("%s, %s: the time %v is not that of the line", c.host, c.want.Code, got.At)
		}
		if got.At = (time.Time{}); got != c.want {
			t.Errorf("%s: %+v, want %+v", c.host, got, c.want)
		}
	}
}
