package host

import (
	"context"
	"fmt"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
)

// Sessions describes what a host reveals about its sessions. Each field may be empty.
type Sessions struct {
	ShortName string // the suffix of its sessions' names, such as claude in app.claude
	Resume    string // the command that resumes a conversation, without its id; empty if there is none

	// The names of environment variables.
	ConversationVariable string // has the id of the conversation
	ProcessVariable      string // has the id of the host's process
	FolderVariable       string // has the folder in which the session began
	LimitVariable        string // has the user's replacement for MaxContinuations

	// Flags and subcommands that show how the host's process runs. One match in a list is enough.
	BatchArgs        []string // it is a non-interactive run
	ServerArgs       []string // it is a server for many sessions
	SharedServerArgs []string // it is the server that runs the conversations of terminals
	ScriptArgs       []string // it is a run to which a program may send further prompts

	// Detached says that conversations run in a server, apart from the terminal or app that shows
	// them, and go on there after the user has left. Such a host needs Loaded, Opening and FolderOf.
	Detached bool
	// ServerOutlivesRuns says that an unattended run may be known only by a server's process, which does not end with it.
	ServerOutlivesRuns bool

	StartEvent string // the event at which a conversation begins
	EndEvent   string // the event at which a hook closes the session; see [Host.HooksEnd]

	// Mode reports whether the host is interactive, as far as the environment shows.
	Mode func(getenv func(string) string) Mode
	// InBackground reports whether the host's process runs without a terminal of its own. The host may keep such a
	// process ready, with an empty conversation that nobody sees.
	InBackground func(getenv func(string) string) bool
	// PollsTerminal reports whether the host keeps querying its terminal while it is idle. The answers look
	// like typing (SEE-8.11).
	PollsTerminal func(getenv func(string) string) bool
	// Transcript returns the file in which the host logs a conversation. It is set if not every hook is told that.
	Transcript func(home string, getenv func(string) string, conversation string) string
	// PromptsBeginTurns says that the hooks name no turn, but that the hook of a prompt never runs during one. Text that
	// continues a turn is submitted as a prompt too.
	PromptsBeginTurns bool
	// RollsBackTurns says that Esc removes a whole turn from the conversation, so that a hook after a tool proves nothing.
	RollsBackTurns bool
	// Trace returns the path of a file that the host keeps about a session, such as its transcript. The
	// functions below get that path as trace.
	Trace func(home string, getenv func(string) string, process int, in Input) string
	// Activity reports whether a turn is under way, and which dialog the host shows its user, if
	// any.
	Activity func(trace string, now time.Time) (busy bool, dialog string)
	// TurnBegan returns when the current turn began, or the zero time if that is unknown. It is set if the user can
	// begin a turn for which no hook runs.
	TurnBegan func(trace string) time.Time
	// TracesSubagents says that Activity and StillAsks can also read the transcript of a subagent.
	TracesSubagents bool
	// DialogEvent is the event that precedes a permission prompt. It is set only if Activity cannot
	// detect such prompts. StillAsks then reports whether the prompt that appeared at since is
	// still unanswered.
	DialogEvent string
	StillAsks   func(trace string, since time.Time) bool
	// RunsGrantedCommand says that the command of a granted prompt appears as a child of the host's process,
	// with ConversationVariable set to an id that is part of the name of its trace.
	RunsGrantedCommand bool
	// AnswersItself reports whether the host decides the request of a DialogEvent without its user.
	AnswersItself func(Input) bool
	// Failure returns the error that ended the last turn in the lines of a transcript. changed is the
	// file's modification time.
	Failure func(lines [][]byte, changed time.Time) Failure
	// ToolSteps returns the calls of tools, and their results, in one line of a transcript.
	ToolSteps func(line []byte) []ToolStep
	// Loaded returns the ids of the conversations that terminals have opened, each with the time at
	// which it was opened.
	Loaded func(trace string) map[string]time.Time
	// Opening reports whether a conversation is so new that Loaded may not list it yet.
	Opening func(trace string) bool
	// FolderOf asks the host for the folder of a loaded conversation. It returns "" if that fails.
	FolderOf func(ctx context.Context, lookup searchpath.Lookup, id string) string
	// IsSideThread reports whether a loaded conversation is a [SideThread]. It is set for a host that has such threads.
	IsSideThread func(trace, id string, opened time.Time) bool
	// ContinuesIn reports whether the host has just moved the conversation of a transcript to another process, where
	// it has a new id.
	ContinuesIn func(transcript, id string) bool

	// Notify sends WakeNotice as a prompt to a conversation, whose prompt hook then adds the mail.
	// It is set for a host that blocks until its hooks exit, because a hook of such a host cannot
	// keep running to wait for mail.
	Notify func(ctx context.Context, lookup searchpath.Lookup, id, trace string) error
	// IgnoresLateOutput says that the host starts no turn when a command in the background ends.
	IgnoresLateOutput bool
	// TimesOut says that the host ends a hook that has waited too long for mail.
	TimesOut bool
	// MaxContinuations is how often in a row the host lets hooks continue a turn. It drops the text of a
	// further one. 0 means no limit. See [Host.ContinuationLimit].
	MaxContinuations int64
	// RecountEvents are the events at which the host resets its count of those continuations, although its input
	// goes on saying that the turn was continued.
	RecountEvents []string
	// HereDocuments says that the permission rules that init --allow installs also cover a command
	// with a here-document, so the greeting may suggest one.
	HereDocuments bool
	// WakesByStderr says that the host takes the mail that wakes a session from standard error.
	WakesByStderr bool
}

// ConversationOfToolCall returns the id of the conversation that has called an MCP tool, or "" if the host does
// not send it. meta is the call's _meta. Codex and opencode 2 send the id, because their conversations share a server.
func ConversationOfToolCall(meta map[string]any) string {
	for _, key := range []string{"threadId", "ai.opencode/sessionID"} {
		if id, ok := meta[key].(string); ok {
			return id
		}
	}
	return ""
}

// Mode is how a host runs.
type Mode uint8

// The values of Mode.
const (
	Unstated Mode = iota
	Attended      // in a terminal, an editor or a desktop app
	Headless
)

// ModeOf reports whether a person attends the host of a hook, as far as the environment shows.
func (h Host) ModeOf(getenv func(string) string) Mode {
	if h.Sessions.Mode == nil {
		return Unstated
	}
	return h.Sessions.Mode(getenv)
}

// ContinuationLimit returns how often in a row the host of a hook lets hooks continue a turn, or 0 if it has no
// limit (HOOK-5.3).
func (h Host) ContinuationLimit(getenv func(string) string) int64 {
	var limit int64
	if _, err := fmt.Sscanf(getenv(h.Sessions.LimitVariable), "%d", &limit); err == nil { // the host too ignores what follows a number
		return max(limit, 0)
	}
	return h.Sessions.MaxContinuations
}

// HooksEnd reports whether the host needs a hook at EndEvent that closes the session. auto is true
// if the hooks run with --auto, which gives sessions automatic names. Without it, sessions are
// named by a role, and need that hook only if the host's process can outlive them.
func (h Host) HooksEnd(auto bool) bool {
	return h.Sessions.EndEvent != "" && (auto || h.Sessions.Detached || h.Sessions.ServerOutlivesRuns)
}
