package screen

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/domain/receipts"
	"github.com/tundish-go/tundish/cmd/internal/domain/session"
	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/lib/filecache"
	"github.com/tundish-go/tundish/cmd/internal/session/process"
)

// busyLifetime is how long the result "busy" is cached for an unchanged file. The result must
// expire, because a turn may count as ended once its file has not changed for a long time.
const busyLifetime = time.Minute

// Traces reads the files in which hosts report what their sessions are doing. It reads a file again
// only if it has changed (WAKE-2.7). Its zero value is ready to use, and it is safe for concurrent
// use.
type Traces struct {
	activities filecache.Cache[session.Activity]
	prompts    filecache.Cache[bool]
	calls      filecache.Cache[host.ToolStep]
	failures   filecache.Cache[session.Failure]
	evidence   filecache.Cache[receipts.Evidence]
	// grants has the time of the last granted prompt of each trace. Its command ends before the trace says so.
	grants sync.Map
}

const permissionPrompt = "permission prompt"

// Activity returns what a session and its subagents are doing. The record is not enough, because no hook
// runs when the user interrupts a turn or answers a dialog.
func (t *Traces) Activity(s *session.Session) session.Activity {
	agentHost, _ := host.Find(s.Host)
	activity := t.ownActivity(agentHost, s)
	for _, subagent := range s.Subagents {
		activity = activity.WithSubagent(t.SubagentActivity(agentHost, subagent))
	}
	return activity
}

// ownActivity returns what a session is doing, apart from its subagents.
func (t *Traces) ownActivity(agentHost host.Host, s *session.Session) session.Activity {
	if s.DialogAt > s.WorkedAt && t.stillAsks(agentHost, s.Trace, s.DialogAt) {
		return atPermissionPrompt(s.Transcript, s.DialogAt)
	}
	if s.EndedByHook() || agentHost.Sessions.Activity == nil {
		return session.Activity{InTurn: s.Working}
	}
	activity := t.readActivity(agentHost, s.Trace)
	if activity.Dialog.Kind != "" {
		activity.Dialog.Transcript = s.Transcript
	}
	return activity
}

// GoesOnAfterStop reports whether the host is at work although a hook has ended the session's turn. No hook
// runs when another hook refuses that end, or when Claude Code takes up a prompt that was typed ahead. It
// is also true for a moment after each turn (SEE-4.16).
func (t *Traces) GoesOnAfterStop(s *session.Session) bool {
	activity := t.activityAfterStop(s)
	return activity.InTurn && activity.Dialog.Kind == ""
}

// IsOccupiedAfterStop is like GoesOnAfterStop, but also true while the host shows a dialog, such as a menu.
func (t *Traces) IsOccupiedAfterStop(s *session.Session) bool { return t.activityAfterStop(s).InTurn }

// activityAfterStop returns what the host reports once a hook has ended the session's turn, and the zero value until then.
func (t *Traces) activityAfterStop(s *session.Session) session.Activity {
	agentHost, _ := host.Find(s.Host)
	if !s.EndedByHook() || agentHost.Sessions.Activity == nil {
		return session.Activity{}
	}
	return t.readActivity(agentHost, s.Trace)
}

// SubagentActivity returns what one subagent is doing.
func (t *Traces) SubagentActivity(agentHost host.Host, subagent session.Subagent) session.Activity {
	if agentHost.Sessions.Activity == nil {
		return session.Activity{}
	}
	if subagent.DialogAt != 0 && t.stillAsks(agentHost, subagent.Trace, subagent.DialogAt) {
		return atPermissionPrompt(subagent.Trace, subagent.DialogAt)
	}
	return t.readActivity(agentHost, subagent.Trace)
}

// SubagentsWorkedAt returns the Unix microsecond at which a subagent last wrote to a trace of its own, or 0.
func SubagentsWorkedAt(s *session.Session) (at int64) {
	for _, subagent := range s.Subagents {
		if info, err := os.Stat(subagent.Trace); err == nil && subagent.Trace != s.Trace {
			at = max(at, info.ModTime().UnixMicro())
		}
	}
	return at
}

func atPermissionPrompt(transcript string, announcedAt int64) session.Activity {
	return session.Activity{InTurn: true, Dialog: session.OpenDialog{Kind: permissionPrompt, AnnouncedAt: announcedAt, Transcript: transcript}}
}

func (t *Traces) readActivity(agentHost host.Host, trace string) session.Activity {
	return t.activities.Get(filecache.Key{Path: trace}, func() (session.Activity, time.Duration) {
		if busy, dialog := agentHost.Sessions.Activity(trace, time.Now()); busy {
			return session.Activity{InTurn: true, Dialog: session.OpenDialog{Kind: dialog}}, busyLifetime
		}
		return session.Activity{}, filecache.Forever
	})
}

// DialogSince returns when a dialog of a session has appeared.
func (t *Traces) DialogSince(s *session.Session, dialog session.OpenDialog) time.Time {
	if dialog.AnnouncedAt == 0 {
		if info, err := os.Stat(s.Trace); err == nil {
			return info.ModTime()
		}
	}
	return time.UnixMicro(dialog.AnnouncedAt)
}

// DescribeDialog adds the tool and the program to the kind of a dialog, if it is a permission prompt
// and they are known.
func (t *Traces) DescribeDialog(s *session.Session, dialog session.OpenDialog) string {
	if dialog.Kind != permissionPrompt {
		return dialog.Kind
	}
	if subject := t.PendingCall(s, dialog).Subject(); subject != "" {
		return dialog.Kind + " for " + subject
	}
	return dialog.Kind
}

// stillAsks reports whether a permission prompt that a hook has announced is unanswered.
func (t *Traces) stillAsks(agentHost host.Host, trace string, announcedAt int64) bool {
	if granted, _ := t.grants.Load(trace); agentHost.Sessions.StillAsks == nil || granted == announcedAt {
		return false
	}
	return t.prompts.Get(filecache.Key{Path: trace, Question: strconv.FormatInt(announcedAt, 10)}, func() (bool, time.Duration) {
		since := time.UnixMicro(announcedAt)
		if !agentHost.Sessions.StillAsks(trace, since) {
			return false, filecache.Forever
		}
		if runsGrantedCommand(agentHost, trace, since) {
			t.grants.Store(trace, announcedAt)
			return false, filecache.Forever
		}
		return true, min(time.Since(since)/5, maxGrantDelay) // a grant changes no file
	})
}

// maxGrantDelay is the longest time between two searches for a granted command, which read all processes.
const maxGrantDelay = 30 * time.Second

// runsGrantedCommand reports whether the host has started the command for which it asked at a time. If
// several calls are pending, a new process may be that of another, so the prompt counts as open (SEE-3.2).
func runsGrantedCommand(agentHost host.Host, trace string, askedAt time.Time) bool {
	if !agentHost.Sessions.RunsGrantedCommand || agentHost.PendingCall(trace).Command == "" {
		return false
	}
	return slices.ContainsFunc(process.All(), func(p process.Process) bool {
		if !p.Started.After(askedAt) {
			return false
		}
		conversation, _ := p.Variable(agentHost.Sessions.ConversationVariable)
		parent, _ := process.Of(p.Parent)
		return conversation != "" && strings.Contains(filepath.Base(trace), conversation) && parent.Is(agentHost)
	})
}

// LastFailure returns the error that ended a session's last turn, according to its transcript.
func (t *Traces) LastFailure(s *session.Session) session.Failure {
	return t.failures.Get(filecache.Key{Path: s.Transcript}, func() (session.Failure, time.Duration) {
		agentHost, _ := host.Find(s.Host)
		return session.Failure(agentHost.LastFailure(s.Transcript)), filecache.Forever
	})
}

// Examine returns what a transcript says about a text that was printed for a session.
func (t *Traces) Examine(s *session.Session, printed receipts.Printing) receipts.Evidence {
	question := fmt.Sprintln(printed.Offset, printed.GreetingAt, printed.Fingerprint)
	return t.evidence.Get(filecache.Key{Path: printed.Transcript, Question: question}, func() (receipts.Evidence, time.Duration) {
		agentHost, _ := host.Find(s.Host)
		return agentHost.Examine(printed), filecache.Forever
	})
}

// PendingCall returns the call for which a session's dialog asks, or the zero value if that is not known.
func (t *Traces) PendingCall(s *session.Session, dialog session.OpenDialog) host.ToolStep {
	return t.calls.Get(filecache.Key{Path: dialog.Transcript}, func() (host.ToolStep, time.Duration) {
		agentHost, _ := host.Find(s.Host)
		return agentHost.PendingCall(dialog.Transcript), filecache.Forever
	})
}
