package host

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
)

// WakeNotice is the prompt that wakes Codex. Codex treats the prompt as the user's own words, so it
// is always this fixed text, and a hook adds the mail (WAKE-7).
const WakeNotice = "There is new mail in your tundish inbox. A hook adds it to this prompt."

// Codex describes Codex CLI.
//
// Codex accepts the [Envelope] form, provided that the JSON has no other keys. At the end of a turn
// it accepts only the [Block] form. At other events, that form would block a prompt or replace the
// result of a tool.
func Codex() Host {
	return Host{
		Name: "codex", Title: "Codex CLI", Proven: true,
		MaxBytes: MaxTextBytes, Stdin: true, ReportsSubagents: true, Wakeable: true, LoginShell: true,
		Events: []Event{
			{Name: "SessionStart", Form: Envelope, Hooked: true},
			{Name: "UserPromptSubmit", Form: Envelope, Hooked: true},
			{Name: "PreToolUse", Form: Envelope},
			{Name: "PostToolUse", Form: Envelope, Hooked: true},
			{Name: "SubagentStart", Form: Envelope, AboutSubagent: true},
			{Name: "SubagentStop", Form: Block, AboutSubagent: true, Continues: true},
			{Name: "Stop", Form: Block, Continues: true, Hooked: true},
		},
		Sessions: Sessions{
			ShortName: "codex", Resume: "codex resume", ConversationVariable: "CODEX_THREAD_ID", Detached: true, IgnoresLateOutput: true, TracesSubagents: true,
			BatchArgs:        []string{"exec", "e", "review", "mcp-server", "mcp", "queue", "sandbox", "cloud", "login", "debug"},
			ServerArgs:       []string{"app-server"},
			SharedServerArgs: []string{"--managed-daemon", "unix://"},
			StartEvent:       "SessionStart", EndEvent: EndEvent, DialogEvent: "PermissionRequest", RunsGrantedCommand: true,
			Trace:    func(_ string, _ func(string) string, _ int, in Input) string { return in.Transcript },
			Activity: codexActivity, TurnBegan: codexTurnBegan, StillAsks: codexStillAsks, AnswersItself: codexReviewsItself, Failure: codexFailure, ToolSteps: codexToolSteps,
			Loaded: codexTerminalThreads, Opening: codexIsOpeningThread, FolderOf: codexFolder, IsSideThread: codexIsSideThread, Notify: notifyCodex,
		},
		dialect:            dialect{afterToolEvent: "PostToolUse", shellTools: []string{"Bash"}},
		errorFormats:       []errorFormat{{pattern: `ERROR: (.*)`, log: logFormat{banner: `^OpenAI Codex v\d`, speech: "codex", footer: "tokens used"}}},
		readEvidence:       readCodexEvidence,
		classifyLine:       classifyCodexLine,
		watchConversations: watchCodexConversations,
		stateVariable:      codexStateVariable,
	}
}

// codexActivity reports whether the last turn in a transcript is still running. If the transcript
// has not changed for 15 minutes, the turn counts as ended, because Codex's server may have died
// during the turn. A question to the user, as in Plan mode, is a dialog for however long it is open.
func codexActivity(transcript string, now time.Time) (busy bool, dialog string) {
	turn, changed := codexLastTurn(transcript)
	if turn == turnStarted && codexAsksQuestion(transcript) {
		return true, "question"
	}
	return turn == turnStarted && now.Sub(changed) < 15*time.Minute, ""
}

// codexAsksQuestion reports whether the last turn has a call of request_user_input without a result.
func codexAsksQuestion(transcript string) bool {
	text, _ := transcriptTail(transcript, 64<<10)
	text = text[max(0, bytes.LastIndex(text, []byte(turnStarted))):]
	if !bytes.Contains(text, []byte(codexQuestionTool)) {
		return false
	}
	open := map[string]bool{}
	for line := range bytes.Lines(text) {
		for _, step := range codexToolSteps(line) {
			if step.IsResult {
				delete(open, step.ID)
			} else if step.Tool == codexQuestionTool {
				open[step.ID] = true
			}
		}
	}
	return len(open) > 0
}

const codexQuestionTool = "request_user_input"

// codexTurnBegan implements Sessions.TurnBegan.
func codexTurnBegan(transcript string) time.Time {
	text, _ := transcriptTail(transcript, 64<<10)
	var entry struct{ Timestamp time.Time }
	for line := range bytes.Lines(text) {
		if bytes.Contains(line, []byte(turnStarted)) {
			_ = json.Unmarshal(line, &entry) // the first line may be cut
		}
	}
	return entry.Timestamp
}

// codexStillAsks reports whether a permission prompt that appeared at since is still unanswered.
// Codex logs neither the prompt nor its answer. So the prompt counts as unanswered while the turn
// is running and no tool has returned output after since. A long command returns none until it
// ends; see Sessions.RunsGrantedCommand.
func codexStillAsks(transcript string, since time.Time) bool {
	text, _ := transcriptTail(transcript, 64<<10)
	for line := range bytes.Lines(text) {
		var entry struct{ Timestamp time.Time }
		if bytes.Contains(line, []byte(`_call_output"`)) && json.Unmarshal(line, &entry) == nil && entry.Timestamp.After(since) {
			return false
		}
	}
	turn, _ := codexLastTurn(transcript)
	return turn == turnStarted
}

// These strings mark the start and the end of a turn in a transcript.
const (
	turnStarted  = `"type":"task_started"`
	turnComplete = `"type":"task_complete"`
	turnAborted  = `"type":"turn_aborted"`
)

// codexLastTurn returns the state of the last turn in a transcript, or "" if it cannot be read.
func codexLastTurn(transcript string) (turn string, changed time.Time) {
	text, changed := transcriptTail(transcript, 64<<10)
	if text == nil {
		return "", changed
	}
	return slices.MaxFunc([]string{turnStarted, turnComplete, turnAborted}, func(a, b string) int {
		return bytes.LastIndex(text, []byte(a)) - bytes.LastIndex(text, []byte(b))
	}), changed
}

// notifyCodex queues WakeNotice for a thread. Esc pauses the queue, so after an aborted turn it also
// restarts the queue (SES-15).
func notifyCodex(ctx context.Context, lookup searchpath.Lookup, thread, transcript string) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	turn, _ := codexLastTurn(transcript)
	err := lookup.Command(ctx, "codex", "queue", "--thread", thread, "--message", WakeNotice).Run()
	if err == nil && turn == turnAborted {
		_ = callCodex(ctx, lookup, "thread/queue/start", thread, nil) // without the shared server, mail comes with the next prompt
	}
	return err
}

func codexFolder(ctx context.Context, lookup searchpath.Lookup, thread string) string {
	var answer struct {
		Thread struct {
			Folder string `json:"cwd"`
		} `json:"thread"`
	}
	_ = callCodex(ctx, lookup, "thread/read", thread, &answer) // on failure, the folder stays empty
	return answer.Thread.Folder
}

func codexTerminalThreads(transcript string) map[string]time.Time {
	return codexThreads(transcript, true)
}

// codexIsOpeningThread reports whether Codex has locked a thread within the last second. The file that
// assigns a thread to a terminal appears a moment after the lock.
func codexIsOpeningThread(transcript string) bool {
	for _, opened := range codexThreads(transcript, false) {
		if time.Since(opened).Abs() < time.Second {
			return true
		}
	}
	return false
}

// codexThreads returns the threads (conversations) for which Codex holds a lock, each with the time
// of the lock. If ofTerminals is true, it returns the threads of terminals. Otherwise it returns
// the threads of subagents, apps and codex exec. It derives Codex's home folder from the path of
// transcript, and finds no threads if the lock files are not there.
func codexThreads(transcript string, ofTerminals bool) map[string]time.Time {
	end := strings.LastIndex(transcript, "/sessions/")
	if end < 0 {
		return nil
	}
	home, loaded := transcript[:end], map[string]time.Time{}
	locks, _ := os.ReadDir(filepath.Join(home, "thread-writer-locks"))
	for _, lock := range locks {
		id := strings.TrimSuffix(lock.Name(), ".lock")
		_, statErr := os.Stat(filepath.Join(home, "tui-thread-reference-capabilities", id))
		hasTerminal := statErr == nil
		if info, err := lock.Info(); err == nil && hasTerminal == ofTerminals {
			loaded[id] = info.ModTime()
		}
	}
	return loaded
}

// codexToolSteps implements Sessions.ToolSteps.
func codexToolSteps(line []byte) []ToolStep {
	var entry struct {
		Payload struct {
			Type, Name, Arguments string
			CallID                string `json:"call_id"`
		}
	}
	_ = json.Unmarshal(line, &entry) // other lines have no steps

	switch call := entry.Payload; call.Type {
	case "function_call", "custom_tool_call":
		var arguments struct {
			Cmd, Command string
			Questions    []struct{ Question string }
		}
		_ = json.Unmarshal([]byte(call.Arguments), &arguments) // other tools have no command

		step := ToolStep{ID: call.CallID, Tool: call.Name, Command: cmp.Or(arguments.Cmd, arguments.Command)}
		for _, asked := range arguments.Questions {
			step.Questions += asked.Question + "\n"
		}
		return []ToolStep{step}
	case "function_call_output", "custom_tool_call_output":
		return []ToolStep{{ID: call.CallID, IsResult: true}}
	}
	return nil
}
