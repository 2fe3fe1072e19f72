package host

import (
	"bytes"
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// ClaudeCode describes Claude Code.
//
// Claude Code ignores a hook's plain text at most events, but accepts the [Envelope] form at all of
// them. Text that a hook prints at Stop continues the turn. UserPromptSubmit runs not only for the
// user's prompts, but also when a background agent ends.
func ClaudeCode() Host {
	return Host{
		Name: "claude-code", Title: "Claude Code", Proven: true,
		MaxBytes: MaxTextBytes, Stdin: true, ReportsSubagents: true, Wakeable: true,
		EnvFileVariable: "CLAUDE_ENV_FILE", ProjectVariable: "CLAUDE_PROJECT_DIR",
		Events: []Event{
			{Name: "SessionStart", Form: Envelope, Opens: true, Hooked: true},
			{Name: "UserPromptSubmit", Form: Envelope, Hooked: true},
			{Name: "PreToolUse", Form: Envelope},
			{Name: "PostToolUse", Form: Envelope},
			{Name: "PostToolBatch", Form: Envelope, Hooked: true},
			{Name: "SubagentStart", Form: Envelope, AboutSubagent: true},
			{Name: "SubagentStop", Form: Envelope, AboutSubagent: true, Continues: true},
			{Name: "Stop", Form: Envelope, Continues: true, Hooked: true},
		},
		Sessions: Sessions{
			ShortName: "claude", Resume: "claude --resume", ConversationVariable: "CLAUDE_CODE_SESSION_ID", ProcessVariable: "CLAUDE_PID", FolderVariable: "CLAUDE_PROJECT_DIR",
			ScriptArgs: []string{"--input-format"},
			StartEvent: "SessionStart", EndEvent: EndEvent,
			Mode: claudeMode, Trace: claudeStatusFile, Activity: claudeActivity, TurnBegan: claudeTurnBegan, Failure: claudeFailure, ToolSteps: claudeToolSteps,
			InBackground: claudeInBackground, ContinuesIn: claudeContinuesIn,
			WakesByStderr: true, TimesOut: true, HereDocuments: true, PollsTerminal: claudePollsTerminal,
			MaxContinuations: 8, LimitVariable: "CLAUDE_CODE_STOP_HOOK_BLOCK_CAP", RecountEvents: []string{"PostToolUse", "PostToolBatch"},
		},
		dialect: dialect{afterToolEvent: "PostToolUse", shellTools: []string{"Bash", "PowerShell"}, readMember: readClaudeMember},
		errorFormats: []errorFormat{
			{pattern: `API Error: (.*)`, isOfAPI: true, place: atEitherEnd},
			{pattern: `((?:You.ve (?:hit|reached) your .*limit(?: for this \w+)?|You.re out of [\w ]*(?:usage|credits)|Request timed out)(?:$|\.| ·).*)`, place: atEitherEnd},
			{pattern: `([\w -]+ limit reached.* resets.*)`, place: atEitherEnd},
		},
		readEvidence:       readClaudeEvidence,
		classifyLine:       classifyClaudeLine,
		watchConversations: watchClaudeConversations,
		stateVariable:      claudeStateVariable,
		// Otherwise claude -p stops a subagent ten minutes after the last turn, and exits with 0.
		headlessDefaults: []string{"CLAUDE_CODE_PRINT_BG_WAIT_CEILING_MS=0"},
	}
}

// readClaudeMember implements dialect.readMember.
func readClaudeMember(in *Input, name string, value json.RawMessage) {
	switch {
	case string(value) == "[]":
	case name == "background_tasks":
		readClaudeTasks(in, value)
	case name == "session_crons":
		readClaudeTimers(in, value)
	}
}

// readClaudeTasks takes any task but a command for an agent, such as a workflow. The status file then says
// whether it works.
func readClaudeTasks(in *Input, list json.RawMessage) {
	var tasks []struct{ Type string }
	_ = json.Unmarshal(list, &tasks) // another value lists no tasks
	for _, task := range tasks {
		if task.Type == "shell" || task.Type == "monitor" {
			in.BackgroundCommands++
		} else {
			in.HasBackgroundAgents = true
		}
	}
}

func readClaudeTimers(in *Input, list json.RawMessage) {
	var timers []struct {
		Prompt    string
		DueMillis float64 `json:"next_fire_at"`
	}
	_ = json.Unmarshal(list, &timers) // another value lists no timers
	for _, timer := range timers {
		if strings.HasPrefix(timer.Prompt, "<<") { // Claude Code replaces a placeholder such as <<autonomous-loop>>
			timer.Prompt = ""
		}
		in.Timers = append(in.Timers, Timer{Prompt: timer.Prompt, DueAt: time.UnixMilli(int64(timer.DueMillis)).Unix()})
	}
}

// claudeStatusFile returns the file in which a process of Claude Code keeps its status.
func claudeStatusFile(home string, getenv func(string) string, process int, _ Input) string {
	folder := getenv("CLAUDE_CONFIG_DIR")
	if !filepath.IsAbs(folder) {
		folder = filepath.Join(home, ".claude")
	}
	return filepath.Join(folder, "sessions", strconv.Itoa(process)+".json")
}

func claudeMode(getenv func(string) string) Mode {
	switch entry, attended := getenv("CLAUDE_CODE_ENTRYPOINT"), getenv("CLAUDE_CODE_SESSION_ATTENDED"); {
	case entry == "cli", attended == "1" && !strings.HasPrefix(entry, "sdk-"): // claude --bg sets these variables to cli and 0
		return Attended
	case strings.HasPrefix(entry, "sdk-"), attended == "0":
		return Headless
	}
	return Unstated
}

// claudePollsTerminal implements Sessions.PollsTerminal. Claude Code asks iTerm2 for the cursor's position five
// times a second.
func claudePollsTerminal(getenv func(string) string) bool {
	return getenv("TERM_PROGRAM") == "iTerm.app"
}

// claudeActivity implements Sessions.Activity. It reads the status file that the command "claude
// agents" also uses. No hook runs when the user presses Esc or a dialog opens, so only this file
// shows those events.
func claudeActivity(trace string, _ time.Time) (busy bool, dialog string) {
	var now struct {
		Status     string `json:"status"`
		WaitingFor string `json:"waitingFor"`
	}
	text, err := os.ReadFile(trace)
	if err != nil || json.Unmarshal(text, &now) != nil {
		return false, ""
	}
	return now.Status == "busy" || now.WaitingFor != "", now.WaitingFor
}

// claudeTurnBegan implements Sessions.TurnBegan. The status file also changes after a dialog, so the turn may be older.
func claudeTurnBegan(trace string) time.Time {
	info, err := os.Stat(trace)
	if busy, _ := claudeActivity(trace, time.Time{}); err != nil || !busy {
		return time.Time{}
	}
	return info.ModTime()
}

// claudeFailure implements Sessions.Failure. It examines the model's last entry in the transcript,
// and ignores the entries of subagents.
func claudeFailure(lines [][]byte, changed time.Time) Failure {
	for _, text := range slices.Backward(lines) {
		var line struct {
			Type, Error, Timestamp string
			IsSidechain            bool
			APIErrorStatus         int
			Message                struct{ Model string }
			QuotaLimits            struct{ ResetsAt int64 }
		}
		if !bytes.Contains(text, []byte(`"assistant"`)) || json.Unmarshal(text, &line) != nil {
			continue
		}
		if line.Type != "assistant" || line.IsSidechain {
			continue
		}
		if line.Error == "" && line.Message.Model == claudeOwnModel {
			continue
		}
		if line.Error == "" {
			return Failure{}
		}

		failure := Failure{At: lineTime(line.Timestamp, changed), Code: line.Error}
		switch {
		case isClaudeLoginError(line.Error), line.APIErrorStatus == statusUnauthorized:
			failure.Login = true
		case line.Error == "billing_error":
			failure.Limit = true
		case line.Error == "rate_limit" && line.QuotaLimits.ResetsAt > 0: // without a reset, the API is only busy
			failure.Limit, failure.Reset = true, time.Unix(line.QuotaLimits.ResetsAt, 0)
		}
		return failure
	}
	return Failure{}
}

// isClaudeLoginError reports whether an error lasts until the user fixes their login or account.
// The codes are values of SDKAssistantMessageError in Claude's Agent SDK.
func isClaudeLoginError(code string) bool {
	return slices.Contains([]string{
		"authentication_failed", "oauth_org_not_allowed", "account_on_hold", "verification_required", "cloud_credential_error",
	}, code)
}

// claudeToolSteps implements Sessions.ToolSteps.
func claudeToolSteps(line []byte) (steps []ToolStep) {
	var entry struct {
		Message struct {
			Content []struct {
				Type, ID, Name string
				CallID         string `json:"tool_use_id"`
				Input          struct {
					Command   string
					Questions []struct{ Question string }
				}
			}
		}
	}
	_ = json.Unmarshal(line, &entry) // other lines have no steps

	for _, part := range entry.Message.Content {
		if part.Type == "tool_use" || part.Type == "tool_result" {
			step := ToolStep{ID: cmp.Or(part.CallID, part.ID), IsResult: part.Type == "tool_result", Command: part.Input.Command, Tool: part.Name}
			for _, asked := range part.Input.Questions {
				step.Questions += asked.Question + "\n"
			}
			steps = append(steps, step)
		}
	}
	return steps
}
