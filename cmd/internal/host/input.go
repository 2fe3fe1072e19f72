package host

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/internal/lib/win"
)

// Input is what a host passes to a hook. The zero value stands for a host that passes nothing.
type Input struct {
	Event    string // empty if the input names no event
	Subagent bool   // the hook runs inside a subagent (HOOK-3)
	Ending   bool   // the turn ends, whatever a hook prints
	Partial  bool   // the input was not empty, but not a complete JSON object
	TooLong  bool   // the input is Partial because it exceeds maxInputBytes

	Conversation string // the id of the conversation
	Folder       string // the agent's current working folder
	Transcript   string // the file in which the host logs the conversation
	Source       string // why a conversation begins or ends, such as clear
	Prompt       string // the text of a Typed prompt; it can hold secrets
	Typed        bool   // the event is a prompt, other than WakeNotice or the report of a finished task
	Notice       bool   // the event is a prompt whose text is WakeNotice
	Relayed      bool   // the prompt counts as Typed, but is mail or the report of another program
	HoldsMail    bool   // the prompt has mail that tundish has delivered
	StartsLoop   bool   // the prompt is the command /loop, which gives its work to a timer

	Turn     string     // the host's id of the turn
	WakeMail []Headline // the mail with which a waiter has begun this turn

	// TakesNoText is true if the agent might never see the hook's output, as after Esc.
	TakesNoText bool

	// A plugin of tundish sets these.
	ListsItems       bool    // it reads the ids of the delivered items from standard error
	UnconfirmedItems []int64 // it has passed these to its host, and has not seen them stored

	// These are set at the end of a turn.
	LastAnswer          string // what the agent has said last; it can hold secrets
	WasContinued        bool   // a hook has kept this turn from ending before
	HasBackgroundAgents bool   // subagents may go on working
	BackgroundCommands  int    // how many shells and monitors go on running
	Timers              []Timer

	// GitCommands has the shell commands that have just run, if they may have pushed or committed.
	// They can hold secrets, and must not be stored.
	GitCommands []string
}

// Timer is a prompt that the host will submit by itself, as for /loop.
type Timer struct {
	Prompt string // its beginning; empty if the host does not tell it
	DueAt  int64  // the Unix second at which it comes next; 0 if the host does not tell it
}

// EndEvent is the event at which a conversation ends.
const EndEvent = "SessionEnd"

// Switches reports whether a conversation ends only because the user switches its session to another
// conversation.
func (in *Input) Switches() bool { return in.Source == "clear" || in.Source == "resume" }

// IsPrompt reports whether the event is a prompt, from the user or from the host.
func (in *Input) IsPrompt() bool { return in.Typed || in.Notice || in.Event == "UserPromptSubmit" }

// maxInputBytes is how much of its input a hook reads (HOOK-1).
const maxInputBytes = 1 << 20

// Read parses an input up to the end of its JSON object. It does not wait for the end of r, because a host
// may keep that open (HOOK-1). If r fails, Read returns the members that it has parsed so far.
func Read(r io.Reader) Input {
	limited := &io.LimitedReader{R: r, N: maxInputBytes}
	buffered := bufio.NewReader(limited)
	if first, _, err := buffered.ReadRune(); err == nil && first != '\uFEFF' {
		_ = buffered.UnreadRune() // it was just read
	}
	in := readObject(buffered)
	in.TooLong = in.Partial && limited.N == 0
	return in
}

func readObject(r io.Reader) Input {
	p := parser{hosts: All()}
	in := &p.Input
	decoder := json.NewDecoder(r)
	start, err := decoder.Token()
	if err != nil {
		rest, _ := io.ReadAll(decoder.Buffered()) // it is in memory
		in.Partial = decoder.InputOffset() > 0 || len(bytes.TrimSpace(rest)) > 0
		return *in
	}
	in.Partial = true
	if start != json.Delim('{') {
		return *in
	}
	for decoder.More() {
		name, err := decoder.Token()
		if err != nil {
			return *in
		}
		var value json.RawMessage
		if decoder.Decode(&value) != nil {
			return *in
		}
		p.readMember(name, value)
	}
	_, err = decoder.Token() // the closing brace
	in.Partial = err != nil

	if in.Event != "" && slices.ContainsFunc(p.hosts, func(h Host) bool { return h.dialect.afterToolEvent == in.Event }) {
		p.addGitCommand(p.call)
	}
	return *in
}

// dialect has the parts of the input that only some hosts send. Each field may be empty.
type dialect struct {
	afterToolEvent string   // the event whose input describes one finished call of a tool
	shellTools     []string // the tools that run a command line
	// readMember is called for each member of the input that is not common to all hosts.
	readMember func(in *Input, name string, value json.RawMessage)
}

// parser fills an Input from the members of a JSON object.
type parser struct {
	Input
	hosts []Host   // all hosts, because some run hooks that were written for another host
	call  toolCall // the tool call in the object's top-level members
}

type toolCall struct {
	Name  string                   `json:"tool_name"`
	Input struct{ Command string } `json:"tool_input"`
}

// mayRunGit reports whether a text may be, or contain, a command that pushes or commits.
func mayRunGit(text []byte) bool {
	return bytes.Contains(text, []byte("push")) || bytes.Contains(text, []byte("commit"))
}

// decodeIfMayRunGit decodes a value only if it may have a command that pushes or commits. That saves time
// on all other calls of tools.
func decodeIfMayRunGit(value json.RawMessage, into any) {
	if mayRunGit(value) {
		_ = json.Unmarshal(value, into) // other tools have other inputs
	}
}

// addGitCommand records a finished call, if it ran a command line that may have pushed or committed.
func (p *parser) addGitCommand(call toolCall) {
	isShell := slices.ContainsFunc(p.hosts, func(h Host) bool { return slices.Contains(h.dialect.shellTools, call.Name) })
	if !isShell || !mayRunGit([]byte(call.Input.Command)) {
		return
	}
	if win.Is || call.Name == "PowerShell" { // a backslash before a name is part of a path
		call.Input.Command = regexp.MustCompile(`\\([\pL\d._])`).ReplaceAllString(call.Input.Command, "/$1")
	}
	p.GitCommands = append(p.GitCommands, call.Input.Command)
}

func (p *parser) readMember(token json.Token, value json.RawMessage) {
	in := &p.Input
	name, _ := token.(string) // the decoder returns only strings as names
	switch name {
	case "hook_event_name":
		in.Event = jsonString(value)
	case "session_id", "sessionId":
		in.Conversation = jsonString(value)
	case "cwd":
		in.Folder = jsonString(value)
	case "transcript_path":
		in.Transcript = jsonString(value)
	case "source", "reason":
		in.Source = jsonString(value)
	case "prompt":
		in.readPrompt(value)
	case "last_assistant_message", "prompt_response":
		in.LastAnswer = jsonString(value)
	case "stop_hook_active":
		in.WasContinued = string(value) == "true"
	case "turn_id", "prompt_id":
		in.Turn = jsonString(value)
	case "tool_name":
		p.call.Name = jsonString(value)
	case "tool_input":
		decodeIfMayRunGit(value, &p.call.Input)
	case "tool_calls":
		var calls []toolCall
		decodeIfMayRunGit(value, &calls)
		for _, call := range calls {
			p.addGitCommand(call)
		}
	case "agent_id", "agentId":
		if id := string(value); id != `""` && id != "null" {
			in.Subagent = true
		}
	default:
		for _, h := range p.hosts {
			if h.dialect.readMember != nil {
				h.dialect.readMember(in, name, value)
			}
		}
	}
}

// readPrompt sets the fields that say where a prompt comes from.
func (in *Input) readPrompt(value json.RawMessage) {
	in.Notice = string(value) == `"`+WakeNotice+`"`
	in.Typed = !in.Notice && !bytes.HasPrefix(value, []byte(`"<task-notification>`))
	in.HoldsMail = bytes.Contains(value, []byte(leadStart)) || bytes.Contains(value, []byte("<summary>"+WakeSummary))
	in.Relayed = in.Typed && (bytes.HasPrefix(value, []byte(`"<`)) || in.HoldsMail)
	if in.Typed {
		in.Prompt = jsonString(value)
		in.StartsLoop = in.Prompt == "/loop" || strings.HasPrefix(in.Prompt, "/loop ")
	} else if !in.Notice {
		in.WakeMail = headlinesOf(jsonString(value))
	}
}

// jsonString returns the text of a JSON string, or "" for another value.
func jsonString(value json.RawMessage) string {
	var s string
	if json.Unmarshal(value, &s) != nil {
		return ""
	}
	return s
}
