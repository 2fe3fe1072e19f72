package agent

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"regexp"

	"github.com/tundish-go/tundish/internal/lib/win"
)

// Input is what a host tells a hook. The zero value is for a host that tells nothing.
type Input struct {
	Event    string // empty: it does not say
	Subagent bool   // the hook runs inside a subagent (HOOK-3)
	Ending   bool   // the turn ends, whatever a hook prints
	Partial  bool   // there was something, but not one whole JSON object
	Long     bool   // Partial, because it has more than maxInputBytes

	Session    string // the id of the conversation
	Folder     string // in which the agent works now
	Transcript string // the file in which the host logs the conversation
	Source     string // why a conversation begins or ends, such as clear
	Typed      bool   // the event is a prompt, and not one that announces mail or a finished task
	Notice     bool   // the event is the prompt that WakeNotice makes

	// GitCommands has the shell commands that have just run, if they may have pushed or committed.
	// They can hold secrets, and must not be stored.
	GitCommands []string
}

// EndEvent is the event at which a conversation ends.
const EndEvent = "SessionEnd"

// Switches reports whether a conversation ends only because its session shows another one.
func (in *Input) Switches() bool { return in.Source == "clear" || in.Source == "resume" }

// IsPrompt reports whether the event is a prompt, from the user or from the host.
func (in *Input) IsPrompt() bool { return in.Typed || in.Notice || in.Event == "UserPromptSubmit" }

// cursorTurns is how often a hook of Cursor may continue a turn by default.
const cursorTurns = 5

// maxInputBytes is how much of its input a hook reads (HOOK-1).
const maxInputBytes = 1 << 20

// Read reads an input up to the end of its JSON object. It does not wait for the end of
// r, because a host may keep it open (HOOK-1). If r fails, Read returns what it has read
// before.
func Read(r io.Reader) Input {
	limited := &io.LimitedReader{R: r, N: maxInputBytes}
	buffered := bufio.NewReader(limited)
	if first, _, err := buffered.ReadRune(); err == nil && first != '\uFEFF' {
		_ = buffered.UnreadRune() // it was just read
	}
	in := readObject(buffered)
	in.Long = in.Partial && limited.N == 0
	return in
}

func readObject(r io.Reader) Input {
	var in Input
	var call toolCall
	decoder := json.NewDecoder(r)
	start, err := decoder.Token()
	if err != nil {
		rest, _ := io.ReadAll(decoder.Buffered()) // it is in memory
		in.Partial = decoder.InputOffset() > 0 || len(bytes.TrimSpace(rest)) > 0
		return in
	}
	in.Partial = true
	if start != json.Delim('{') {
		return in
	}
	for decoder.More() {
		name, err := decoder.Token()
		if err != nil {
			return in
		}
		var value json.RawMessage
		if decoder.Decode(&value) != nil {
			return in
		}
		in.member(name, value, &call)
	}
	_, err = decoder.Token() // the closing brace
	in.Partial = err != nil
	if in.Event == "PostToolUse" || in.Event == "AfterTool" {
		in.ran(call)
	}
	return in
}

type toolCall struct {
	Name  string                   `json:"tool_name"`
	Input struct{ Command string } `json:"tool_input"`
}

// aboutGit reports whether a text may be, or contain, a command that pushes or commits.
func aboutGit(text []byte) bool {
	return bytes.Contains(text, []byte("push")) || bytes.Contains(text, []byte("commit"))
}

// decodeIfAboutGit spends no time on other calls.
func decodeIfAboutGit(value json.RawMessage, into any) {
	if aboutGit(value) {
		_ = json.Unmarshal(value, into) // other tools have other inputs
	}
}

func (in *Input) ran(call toolCall) {
	isShell := call.Name == "Bash" || call.Name == "PowerShell" || call.Name == "run_shell_command"
	if !isShell || !aboutGit([]byte(call.Input.Command)) {
		return
	}
	if win.Is || call.Name == "PowerShell" { // a backslash before a name is part of a path
		call.Input.Command = regexp.MustCompile(`\\([\pL\d._])`).ReplaceAllString(call.Input.Command, "/$1")
	}
	in.GitCommands = append(in.GitCommands, call.Input.Command)
}

// member reads one member of the object.
func (in *Input) member(name json.Token, value json.RawMessage, call *toolCall) {
	switch name {
	case "hook_event_name":
		in.Event = text(value)
	case "session_id", "sessionId":
		in.Session = text(value)
	case "cwd":
		in.Folder = text(value)
	case "transcript_path":
		in.Transcript = text(value)
	case "source", "reason":
		in.Source = text(value)
	case "prompt":
		in.Notice = string(value) == `"`+WakeNotice+`"`
		in.Typed = !in.Notice && !bytes.HasPrefix(value, []byte(`"<task-notification>`))
	case "tool_name":
		call.Name = text(value)
	case "tool_input":
		decodeIfAboutGit(value, &call.Input)
	case "tool_calls":
		var calls []toolCall
		decodeIfAboutGit(value, &calls)
		for _, call := range calls {
			in.ran(call)
		}
	case "agent_id", "agentId":
		in.Subagent = in.Subagent || text(value) != "" || value[0] != '"' && string(value) != "null"
	case "is_subagent": // of our plugin for opencode
		in.Subagent = in.Subagent || string(value) == "true"
	case "status": // of Cursor: a turn that failed or was aborted takes no message
		in.Ending = in.Ending || text(value) != "" && text(value) != "completed"
	case "loop_count": // of Cursor
		var turns float64
		in.Ending = in.Ending || json.Unmarshal(value, &turns) == nil && turns >= cursorTurns
	}
}

// text returns the text of a JSON string, or "" for another value.
func text(value json.RawMessage) string {
	var s string
	if json.Unmarshal(value, &s) != nil {
		return ""
	}
	return s
}
