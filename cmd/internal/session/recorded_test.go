package session

import (
	"context"
	"encoding/base64"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/internal/test/short"
)

const recordings = "testdata/receipts"

// recordedOutcomes has, for each recording, where the mail must be printed. "unread" is a rest at which lost mail
// counts as unread, and "notice" a wake-up of Codex.
var recordedOutcomes = map[string]string{
	"claude-code/plain-prompt":                   "UserPromptSubmit",
	"claude-code/typed-while-it-works":           "UserPromptSubmit",
	"claude-code/queued-message-then-esc":        "UserPromptSubmit",
	"claude-code/esc-during-the-answer":          "UserPromptSubmit",
	"claude-code/esc-in-first-tool-then-clear":   "UserPromptSubmit",
	"claude-code/kill-then-continue":             "UserPromptSubmit",
	"claude-code/rewind":                         "UserPromptSubmit",
	"claude-code/esc-during-a-tool-hook":         "PostToolBatch",
	"claude-code/automatic-compaction":           "PostToolBatch",
	"claude-code/esc-during-the-continuation":    "Stop",
	"claude-code/stop-hook-halts":                "Stop",
	"claude-code/esc-during-a-wake-up":           "wake-up",
	"claude-code/model-menu":                     "wake-up",
	"claude-code/resume-menu":                    "wake-up",
	"claude-code/background-and-back":            "wake-up",
	"claude-code/background-command-then-attach": "wake-up",
	"claude-code/fork-to-the-background":         "UserPromptSubmit",
	"claude-code/esc-before-the-answer":          "UserPromptSubmit, unread, UserPromptSubmit again",
	"claude-code/esc-then-clear":                 "UserPromptSubmit, unread, UserPromptSubmit again",
	"claude-code/hook-refuses-the-prompt":        "UserPromptSubmit, unread, UserPromptSubmit again",
	"claude-code/hook-refuses-the-wake-up":       "wake-up, unread, UserPromptSubmit again",
	"claude-code/forked-skill":                   "UserPromptSubmit, UserPromptSubmit again",
	"claude-code/forked-skill-foreground":        "UserPromptSubmit, unread, wake-up again",
	"claude-code/queued-message-taken-back":      "UserPromptSubmit, unread, wake-up again",
	"claude-code/kill-at-a-menu":                 "wake-up, unread, wake-up again",

	"codex/plain-prompt":                 "UserPromptSubmit",
	"codex/esc-before-the-answer":        "UserPromptSubmit",
	"codex/hook-refuses-the-prompt":      "UserPromptSubmit",
	"codex/esc-in-first-tool-then-clear": "UserPromptSubmit",
	"codex/rewind":                       "UserPromptSubmit",
	"codex/review":                       "notice, UserPromptSubmit",
	"codex/side-chat":                    "notice, UserPromptSubmit",
	"codex/esc-during-a-tool-hook":       "PostToolUse, unread, UserPromptSubmit again",
	"codex/stop-hook-halts":              "Stop, unread, UserPromptSubmit again",
	"codex/esc-then-clear":               "UserPromptSubmit, SessionStart again",
	"codex/automatic-compaction":         "PostToolUse, SessionStart again",

	"gemini/prompt-then-tool":        "BeforeAgent",
	"gemini/mail-after-a-tool":       "AfterTool",
	"gemini/continuation":            "AfterAgent",
	"gemini/esc-before-the-answer":   "BeforeAgent, BeforeAgent again",
	"gemini/hook-refuses-the-prompt": "BeforeAgent, BeforeAgent again",
	"gemini/esc-after-a-tool":        "AfterTool, BeforeAgent again",

	"copilot/prompt-then-tool":        "userPromptSubmitted",
	"copilot/continuation":            "agentStop",
	"copilot/esc-after-a-tool":        "postToolUse",
	"copilot/esc-before-the-answer":   "userPromptSubmitted, userPromptSubmitted names it",
	"copilot/hook-refuses-the-prompt": "userPromptSubmitted, userPromptSubmitted again",
}

// player plays a recording to the hooks and the waiter.
type player struct {
	desk
	host, folder, name string
	garble             func(step, text string) string // may change each line's JSON

	window     *window
	byID       map[string]*window // the window in which each conversation has begun
	notices    int
	hasPrinted bool
	outcome    []string
}

// play plays the recording of a situation, such as "codex/review".
func play(t *testing.T, situation string, garble func(step, text string) string) *player {
	d := newDesk(t)
	d.clock.followMachine()
	p := &player{desk: d, host: filepath.Dir(situation), folder: filepath.Join(d.Home, "work"), garble: garble, byID: map[string]*window{}}
	d.must(os.Mkdir(p.folder, 0o700))
	p.spawn()
	p.name = "work." + p.window.hook.Host.Sessions.ShortName

	recording, err := os.ReadFile(filepath.Join(recordings, situation+".txt"))
	d.must(err)
	for line := range strings.Lines(string(recording)) {
		step, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
		file, text, _ := strings.Cut(rest, " ")
		p.step(step, filepath.Join(d.Home, file), text)
	}
	return p
}

func (p *player) step(step, transcript, text string) {
	if p.garble != nil {
		text = p.garble(step, text)
	}
	switch step {
	case "hook":
		p.runHook(transcript, text)
	case "log":
		p.appendTo(transcript, text)
	case "erase":
		p.write(transcript, "")
	case "send":
		p.sendFrom("sender", p.name, "LETTER")
	case "rest":
		p.rest()
	case "restart":
		p.window.kill()
		clear(p.byID)
		p.spawn()
	case "spawn":
		p.spawn()
	default:
		p.Fatalf("there is no step %q", step)
	}
}

func (p *player) spawn() {
	p.window = p.start(p.host, p.folder, strings.TrimSuffix(p.host, "-code"))
	p.window.hook.Recipes = nil
	if sessions := &p.window.hook.Host.Sessions; sessions.Notify != nil {
		sessions.Notify = func(context.Context, searchpath.Lookup, string, string) error { p.notices++; return nil }
	}
	p.window.hook.Host.Sessions.BatchArgs = nil  // its process has no terminal
	p.window.hook.Host.Sessions.Transcript = nil // the recording names it
}

func (p *player) runHook(transcript, text string) {
	in := host.Read(strings.NewReader(text))
	in.Transcript = transcript
	in.Folder = p.folder
	if w, isKnown := p.byID[in.Conversation]; isKnown {
		p.window = w
	}
	w := p.window
	p.byID[in.Conversation] = w
	w.hook.Input = in

	if in.Event == host.EndEvent {
		p.must(w.End(p.Context(), w.inbox, &w.hook))
		return
	}
	p.note(in.Event, w.fire(in.Event))
}

func (p *player) rest() {
	p.clock.sleep(time.Minute)
	if p.hasPrinted && p.unread(p.name) > 0 {
		p.outcome = append(p.outcome, "unread")
	}
	if !p.window.hook.Host.Wakeable {
		return
	}

	p.notices = 0
	if p.window.hook.Host.Sessions.IsSideThread != nil { // the last hook may have been a side thread's, which starts no waiter
		s := p.Records.Sessions()[0]
		p.window.hook.Input = host.Input{Conversation: s.Conversation, Transcript: s.Transcript, Folder: p.folder}
	}
	p.note("wake-up", p.window.woken())
	if p.notices > 0 {
		p.outcome = append(p.outcome, "notice")
	}
}

// note adds output to the outcome, if the model would get the mail from it.
func (p *player) note(occasion, output string) {
	switch {
	case strings.Contains(output, "may not have reached you"):
		p.outcome = append(p.outcome, occasion+" names it")
	case !strings.Contains(output, "[mail:"):
	case p.hasPrinted:
		p.outcome = append(p.outcome, occasion+" again")
	default:
		p.hasPrinted = true
		p.outcome = append(p.outcome, occasion)
	}
}

// count returns how many parts of the outcome match a regular expression.
func (p *player) count(pattern string) (matches int) {
	for _, part := range p.outcome {
		if regexp.MustCompile(pattern).MatchString(part) {
			matches++
		}
	}
	return matches
}

// Rules: RCPT-1.3, RCPT-2.1, RCPT-2.2, RCPT-3.1, RCPT-3.2, RCPT-3.3, RCPT-3.4, RCPT-4.1, RCPT-4.2, RCPT-5.1, RCPT-5.3, RCPT-7.1, SES-4.7, SES-7.4
func TestRecordedHostsGetLostMailAgainAndNoOther(t *testing.T) {
	files, err := fs.Glob(os.DirFS(recordings), "*/*.txt")
	if err != nil || len(files) != len(recordedOutcomes) {
		t.Fatalf("there are %d recordings (%v), but %d outcomes", len(files), err, len(recordedOutcomes))
	}
	for situation, want := range recordedOutcomes {
		t.Run(situation, func(t *testing.T) {
			p := play(t, situation, nil)
			p.is(strings.Join(p.outcome, ", "), want)
		})
	}
}

// garbles are ways in which a host may change its format.
var garbles = map[string]func(step, text string) string{
	"other names": func(step, text string) string {
		if step != "log" {
			return text
		}
		return regexp.MustCompile(`"(\w+)":`).ReplaceAllString(text, `"new_$1":`)
	},
	"other kinds of entries": func(step, text string) string {
		if step != "log" {
			return text
		}
		return regexp.MustCompile(`"(type|subtype|role)":"`).ReplaceAllString(text, `"$1":"new_`)
	},
	"no plain text": func(step, text string) string {
		if step != "log" {
			return text
		}
		return base64.StdEncoding.EncodeToString([]byte(text))
	},
	"mail is not logged": func(step, text string) string {
		if step != "log" {
			return text
		}
		return strings.ReplaceAll(text, "LETTER", "")
	},
}

// goOn plays ordinary turns, of which the host logs nothing that tundish has printed.
func (p *player) goOn(turns int) {
	in := p.window.hook.Input
	events := p.window.hook.Host.HookEvents()
	prompt, end := events[1], events[len(events)-1]
	for turn := range turns {
		ids := `{"session_id":"` + in.Conversation + `","turn_id":"later` + strings.Repeat("+", turn) + `",`
		p.step("hook", in.Transcript, ids+`"hook_event_name":"`+prompt+`","prompt":"Go on."}`)
		p.step("hook", in.Transcript, ids+`"hook_event_name":"`+end+`"}`)
		p.step("log", in.Transcript, `{"type":"system","subtype":"turn_duration","uuid":"end","payload":{"type":"task_complete"}}`)
		p.step("rest", "", "")
	}
}

// Rules: RCPT-6.3, RCPT-4.3
func TestAChangedFormatRepeatsNoMailWithoutEnd(t *testing.T) {
	short.Skip(t)
	for change, garble := range garbles {
		for situation := range recordedOutcomes {
			t.Run(change+"/"+situation, func(t *testing.T) {
				p := play(t, situation, garble)
				p.goOn(receipts.MaxLosses + 1)
				if repeats, wakeUps := p.count("again"), p.count("wake-up|notice"); repeats > receipts.MaxLosses || wakeUps > 1+receipts.MaxDrops {
					t.Errorf("the outcome is %q", p.outcome)
				}

				isOrdinary := regexp.MustCompile(`plain-prompt|prompt-then-tool|/continuation|typed-while|rewind`).MatchString(situation)
				if isOrdinary && change != "mail is not logged" && len(p.outcome) != 1 {
					t.Errorf("in an ordinary turn, the outcome is %q", p.outcome)
				}

				isAnswered := strings.HasSuffix(situation, "esc-in-first-tool-then-clear")
				if isAnswered && change != "mail is not logged" && p.count("again") > 0 {
					t.Errorf("answered mail has come again: %q", p.outcome)
				}

				p.outcome = nil
				p.goOn(1)
				p.is(strings.Join(p.outcome, ", "), "")
			})
		}
	}
}

// Rules: RCPT-6.3
func TestWithoutIDsOfTurnsPrintedMailIsReceived(t *testing.T) {
	turnID := regexp.MustCompile(`"(turn|prompt)_id"`)
	for _, situation := range []string{"claude-code/esc-before-the-answer", "claude-code/queued-message-taken-back", "codex/esc-during-a-tool-hook"} {
		p := play(t, situation, func(_, text string) string { return turnID.ReplaceAllString(text, `"other_id"`) })
		if len(p.outcome) != 1 {
			t.Errorf("in %s, the outcome is %q", situation, p.outcome)
		}
	}
}

// Rules: SES-4.7
func TestOnlyAConversationThatHasMovedKeepsItsName(t *testing.T) {
	for situation, want := range map[string]string{
		"background-and-back":    "work.claude id21, work.claude-2 id22",
		"fork-to-the-background": "work.claude id1, work.claude-2 id24",
	} {
		p := play(t, "claude-code/"+situation, nil)
		var open []string
		for _, s := range p.Records.Sessions() {
			open = append(open, s.Name+" "+s.Conversation)
		}
		p.is(strings.Join(open, ", "), want)
	}
}

// Rules: SES-7.4, SES-7.5
func TestASessionOfCodexFollowsOnlyItsOwnTranscript(t *testing.T) {
	for situation, want := range map[string]string{"review": "t1", "side-chat": "t1", "rewind": "t2"} {
		p := play(t, "codex/"+situation, nil)
		open := p.Records.Sessions()
		if len(open) != 1 || open[0].Conversation != "id1" || filepath.Base(open[0].Trace) != want || open[0].Transcript != open[0].Trace {
			t.Errorf("after %s, the first of %d sessions is %+v", situation, len(open), open[0])
		}
	}
}
