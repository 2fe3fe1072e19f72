package host

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
	"github.com/tundish-go/tundish/domain"
)

// The recordings in cmd/internal/session/testdata/receipts test each host's format.

const (
	greetingLine = `{"type":"attachment","uuid":"greeting","parentUuid":null,"text":"You are app.claude in tundish, the mail between agents. Mail reaches you by itself."}` + "\n"
	printedMail  = "Mail from the tundish inbox of app.claude.\n" + `{"build":"<web> & café","number":17}` + "\n"
)

func writeFile(t *testing.T, path, text string) string {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// Rules: RCPT-2.2, RCPT-6.2
func TestOnlyAWholeSearchBesideTheGreetingProvesMailAbsent(t *testing.T) {
	logged := `{"text":` + domain.JSON(printedMail) + "}\n"
	megabyte := strings.Repeat("x", 1<<20) + "\n"
	for name, c := range map[string]struct {
		before, after     string
		greetingAt        int64
		isFound, isAbsent bool
	}{
		"it is logged":               {before: greetingLine, after: logged, isFound: true},
		"it is escaped differently":  {before: greetingLine, after: strings.NewReplacer("é", `\u00e9`, "<", `\u003c`).Replace(logged), isFound: true},
		"nothing is logged":          {before: greetingLine, isAbsent: true},
		"similar mail is logged":     {before: greetingLine, after: strings.Replace(logged, "17", "18", 1), isAbsent: true},
		"an earlier copy is logged":  {before: greetingLine + logged, isAbsent: true},
		"it is only queued":          {before: greetingLine, after: `{"type":"queue-operation",` + logged[1:], isAbsent: true},
		"its hook has failed":        {before: greetingLine, after: `{"attachment":{"type":"hook_non_blocking_error"},` + logged[1:], isAbsent: true},
		"the greeting is not logged": {before: "{}\n"},
		"the greeting is an old one": {before: greetingLine, greetingAt: int64(len(greetingLine))},
		"the greeting is too far":    {before: megabyte + greetingLine},
		"the transcript is doubted":  {before: greetingLine, greetingAt: receipts.NoGreeting},
		"the end is too far":         {before: greetingLine, after: megabyte + logged},
	} {
		transcript := writeFile(t, filepath.Join(t.TempDir(), "transcript"), c.before+c.after)
		printed := receipts.Printing{Fingerprint: receipts.FingerprintOf(printedMail), Transcript: transcript, Offset: int64(len(c.before)), GreetingAt: c.greetingAt}
		if e := ClaudeCode().Examine(printed); e.IsFound != c.isFound || e.IsAbsent != c.isAbsent {
			t.Errorf("%s: the evidence is %+v", name, e)
		}
	}
}

func TestATranscriptThatCannotBeReadProvesNothing(t *testing.T) {
	folder := t.TempDir()
	shortened := writeFile(t, filepath.Join(folder, "shortened"), greetingLine)
	for _, transcript := range []string{"", folder, filepath.Join(folder, "missing"), shortened} {
		printed := receipts.Printing{Fingerprint: receipts.FingerprintOf(printedMail), Transcript: transcript, Offset: 1000}
		if e := Codex().Examine(printed); e != (receipts.Evidence{}) {
			t.Errorf("for %q, the evidence is %+v", transcript, e)
		}
	}
}

// Rules: RCPT-3.3
func TestACompactionOfClaudeCodeKeepsOnlyWhatItNames(t *testing.T) {
	for preserved, isSummarized := range map[string]bool{"mail": false, "other": true} {
		transcript := writeFile(t, filepath.Join(t.TempDir(), "transcript"), `{"uuid":"mail","text":`+domain.JSON(printedMail)+"}\n"+
			`{"type":"system","subtype":"compact_boundary","uuid":"boundary","compactMetadata":{"preservedMessages":{"uuids":["`+preserved+`"]}}}`+"\n"+
			`{"type":"assistant","uuid":"answer","parentUuid":"boundary"}`+"\n")
		e := ClaudeCode().Examine(receipts.Printing{Fingerprint: receipts.FingerprintOf(printedMail), Transcript: transcript})
		if e.IsSummarized != isSummarized || e.IsAnswered == isSummarized {
			t.Errorf("if it keeps %q, the evidence is %+v", preserved, e)
		}
	}
}

// Rules: SES-7.4
func TestALoadedThreadOfCodexIsASideThreadOnlyIfItsTranscriptSaysSo(t *testing.T) {
	const thread = "01a2d54a-def2-7a60-b68d-5df5fb143f6f"
	opened := time.Date(2027, 1, 2, 0, 0, 1, 0, time.UTC)
	for source, want := range map[string]bool{"tui_side_chat": true, "subagent": true, "user": false, "a new kind": false} {
		sessions := filepath.ToSlash(t.TempDir()) + "/sessions/"
		trace := sessions + "2026/12/01/rollout-other.jsonl"
		if codexIsSideThread(trace, thread, opened) {
			t.Error("a thread without a transcript is a side thread")
		}

		writeFile(t, sessions+"2027/01/01/rollout-2027-01-01T23-59-59-"+thread+".jsonl", `{"payload":{"thread_source":"`+source+`"}}`+"\n")
		if got := codexIsSideThread(trace, thread, opened); got != want {
			t.Errorf("with the source %q, it is one: %v", source, got)
		}
	}
}

// examineLines examines a transcript in which MAIL stands for printedMail as a JSON string.
func examineLines(t *testing.T, agentHost Host, lines ...string) receipts.Evidence {
	t.Helper()
	text := strings.ReplaceAll(strings.Join(lines, "\n")+"\n", "MAIL", domain.JSON(printedMail))
	transcript := writeFile(t, filepath.Join(t.TempDir(), "transcript"), text)
	return agentHost.Examine(receipts.Printing{Fingerprint: receipts.FingerprintOf(printedMail), Transcript: transcript})
}

// Rules: RCPT-7.1
func TestARewindOfGeminiRemovesMailUnlessItNamesALaterMessage(t *testing.T) {
	const earlier, mail, later = `{"id":"earlier","type":"user"}`, `{"id":"mail","type":"user","content":MAIL}`, `{"id":"later","type":"user"}`
	for target, isKept := range map[string]bool{"before the search": false, "earlier": false, "mail": false, "later": true} {
		e := examineLines(t, Gemini(), earlier, mail, earlier, later, `{"$rewindTo":"`+target+`"}`)
		if e.IsKept != isKept || e.IsRolledBack {
			t.Errorf("after a rewind to %q, the evidence is %+v", target, e)
		}
	}

	if e := examineLines(t, Gemini(), mail, `{"id":"answer","type":"gemini"}`, `{"$rewindTo":"mail"}`); !e.IsRolledBack {
		t.Errorf("after an answer, the evidence is %+v", e)
	}
}

// Rules: RCPT-1.3
func TestReasoningOfCodexIsNoAnswer(t *testing.T) {
	for kind, isAnswer := range map[string]bool{"reasoning": false, "function_call": true} {
		e := examineLines(t, Codex(), `{"type":"response_item","text":MAIL}`, `{"type":"response_item","payload":{"type":"`+kind+`"}}`)
		if e.IsAnswered != isAnswer {
			t.Errorf("after %s, the evidence is %+v", kind, e)
		}
	}
}

// Rules: RCPT-6.3
func TestAFormatIsUnknownIfNoEntryIsAMessage(t *testing.T) {
	for _, c := range []struct {
		host                    Host
		metadata, message, word string
	}{
		{ClaudeCode(), `{"type":"queue-operation"}`, `{"type":"user","uuid":"a","parentUuid":null}`, "parentUuid"},
		{Codex(), `{"type":"session_meta"}`, `{"type":"response_item","payload":{"type":"message","role":"user"}}`, "response_item"},
		{Gemini(), `{"startTime":"2027"}`, `{"id":"a","type":"user"}`, "user"},
		{Copilot(), `{"type":"session.start"}`, `{"type":"user.message"}`, "message"},
	} {
		renamed := strings.ReplaceAll(c.message, c.word, "renamed")
		for text, want := range map[string]bool{
			"":                            false,
			c.metadata:                    false,
			renamed + "\n" + c.message:    false,
			c.metadata + "\n" + renamed:   true,
			`{"entry":` + c.message + "}": true,
		} {
			if got := examineLines(t, c.host, text).HasUnknownFormat; got != want {
				t.Errorf("in %s, the format of %q is unknown: %v", c.host.Title, text, got)
			}
		}
	}
}
