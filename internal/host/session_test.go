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
