package host

import (
	"context"
	"time"
)

// Sessions describes what a host reveals about its sessions. Each field may be empty.
type Sessions struct {
	ShortName string // ends the names of its sessions, as in app.claude
	Resume    string // the command that resumes a conversation, without its id; empty if there is none

	// The names of environment variables.
	ConversationVariable string // has the id of the conversation
	ProcessVariable      string // has the id of the host's process
	FolderVariable       string // has the folder in which the session began

	// Arguments of the host's process.
	BatchArgs        []string // each makes it a run that nobody attends
	ServerArgs       []string // each makes it a server for many sessions
	SharedServerArgs []string // each makes it the server that runs the conversations of terminals
	ScriptArgs       []string // each makes it a run to which a program may send further prompts

	// Detached says that conversations run in a server, apart from the terminal or app that shows
	// them, and go on there after the user has left. Such a host needs Loaded, Opening and FolderOf.
	Detached bool

	StartEvent string // the event at which a conversation begins
	EndEvent   string // the event at which a hook closes the session; see [Host.HooksEnd]

	// Mode reports how the host runs, if the environment tells.
	Mode func(getenv func(string) string) Mode
	// Trace returns the path of a file that the host keeps about a session, such as its transcript. The
	// functions below get that path as trace.
	Trace func(home string, getenv func(string) string, process int, in Input) string
	// Activity reports whether a turn is under way, and what the host asks its user.
	Activity func(trace string, now time.Time) (busy bool, dialog string)
	// DialogEvent is the event before a permission prompt, if Activity cannot see those. StillAsks then
	// reports whether the prompt that it has announced at some time is unanswered.
	DialogEvent string
	StillAsks   func(trace string, since time.Time) bool
	// Failure returns the error that ended the last turn in the lines of a transcript. changed is the
	// file's modification time.
	Failure func(lines [][]byte, changed time.Time) Failure
	// Loaded lists the conversations that terminals have opened, each with the time.
	Loaded func(trace string) map[string]time.Time
	// Opening reports whether a conversation is so new that Loaded may not list it yet.
	Opening func(trace string) bool
	// FolderOf asks the host for the folder of a loaded conversation. It returns "" if that fails.
	FolderOf func(ctx context.Context, id string) string

	// Notify sends WakeNotice to a conversation, whose prompt hook then adds the mail. It is for
	// a host that waits for its hooks, so that they cannot wait for mail.
	Notify func(ctx context.Context, id, trace string) error
	// IgnoresLateOutput says that the host starts no turn when a command in the background ends.
	IgnoresLateOutput bool
	// TimesOut says that the host ends a hook that has waited for long.
	TimesOut bool
	// HereDocuments says that what --allow writes covers a command with a here-document.
	HereDocuments bool
	// WakesByStderr says that the host takes the mail that wakes a session from standard error.
	WakesByStderr bool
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

// HooksEnd reports whether the host's sessions get a hook at EndEvent that closes them. auto is true for
// hooks with --auto. A session with a role needs no such hook, unless the host's process can outlive it.
func (h Host) HooksEnd(auto bool) bool {
	return h.Sessions.EndEvent != "" && (auto || h.Sessions.Detached)
}
