package host

import (
	"bufio"
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// Rules: SES-5.3
func TestGreetingFitsItsLimit(t *testing.T) {
	for _, h := range All() {
		for size := range 500 {
			name := strings.Repeat("n", 1+size%64)
			text := h.Greet(Greeting{Name: name, Person: name, Program: "tundish --db " + strings.Repeat("x", size), Watched: size%3 == 0})
			if len(text) > 400 || !strings.HasPrefix(text, "You are "+name+" ") || !strings.Contains(text, " send ") {
				t.Fatalf("%s has %d bytes: %s", h.Name, len(text), text)
			}
		}
	}
}

// Rules: SES-5.3
func TestGreetingNamesTheSenderIfTheShellCannot(t *testing.T) {
	for name, want := range map[string]bool{"cursor": true, "gaff": true, "claude-code": false, "gemini": false} {
		h, _ := Find(name)
		if text := h.Greet(Greeting{Name: "app", Person: "ann", Program: "tundish"}); strings.Contains(text, "send --as app NAME") != want {
			t.Errorf("the greeting of %s is %q", name, text)
		}
	}
}

// Rules: SES-15.2
func TestCodexActivityIsReadFromItsTranscript(t *testing.T) {
	path := filepath.Join(t.TempDir(), "rollout.jsonl")
	for text, want := range map[string]bool{
		turnStarted: true, turnStarted + turnComplete: false, turnStarted + turnAborted: false, turnAborted + turnStarted: true,
		turnComplete + turnStarted + strings.Repeat("x", 1<<17): true,
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		now, _ := codexActivity(path, time.Now())
		if later, _ := codexActivity(path, time.Now().Add(time.Hour)); now != want || later {
			t.Errorf("%.60s: busy %v, and after an hour %v", text, now, later)
		}
	}
}

// Rules: SES-15.2
func TestCallToCodexReadsItsResponse(t *testing.T) {
	frame := func(text string) string { return "\x81" + string(rune(len(text))) + text }
	start := "HTTP/1.1 101 Switching Protocols\r\n\r\n" + frame(`{"id":"initialize","result":{}}`) +
		"\x81\x7e\x01\x00" + strings.Repeat(" ", 254) + "{}" + "\x81\x7f\x00\x00\x00\x00\x00\x01\x00\x00" + strings.Repeat(" ", 1<<16)
	for answer, want := range map[string]string{
		frame(`{"id":"m","result":"done"}`): "done", frame(`{"id":"m","error":"no"}`): "m failed: no", "\x81\x10{": "EOF",
	} {
		var sent bytes.Buffer
		var got string
		if err := (codexSocket{bufio.NewReader(strings.NewReader(start + answer)), &sent}).call("m", "t", &got); err != nil {
			got = err.Error()
		}
		if got != want || !strings.HasSuffix(sent.String(), "\x81\xb1\x00\x00\x00\x00"+`{"id":"m","method":"m","params":{"threadId":"t"}}`) {
			t.Errorf("got %q, want %q, after %q", got, want, sent.String())
		}
	}
}

// Rules: HOOK-5.3
func TestEachHostHasItsLimitOnContinuingATurn(t *testing.T) {
	for _, c := range []struct {
		host     Host
		variable string // the value of Claude Code's
		want     int64
	}{
		{ClaudeCode(), "", 8},
		{ClaudeCode(), "3", 3},
		{ClaudeCode(), "3x", 3},
		{ClaudeCode(), "0", 0},
		{ClaudeCode(), "-1", 0},
		{ClaudeCode(), "many", 8},
		{Copilot(), "3", 8},
		{Gemini(), "", 99},
		{Codex(), "", 0},
	} {
		env := map[string]string{"CLAUDE_CODE_STOP_HOOK_BLOCK_CAP": c.variable}
		if got := c.host.ContinuationLimit(func(name string) string { return env[name] }); got != c.want {
			t.Errorf("%s with %q: got %d, want %d", c.host.Name, c.variable, got, c.want)
		}
	}
}
