package host

import "encoding/json"

// Opencode describes opencode, which has plugins in place of hooks. The plugin of tundish describes the event
// on standard input, and takes plain text. At session.idle it continues the turn with the text.
//
// opencode 2 runs all sessions in one service, and has other names for its events. The plugin hides both: it
// uses the names of version 1, and passes the process of the session's terminal in OPENCODE_PID. It cannot
// learn the process of "opencode run", so it sets TUNDISH_OPENCODE_MODE for a run, and reports its end.
func Opencode() Host {
	return Host{
		Name: "opencode", Title: "opencode", Proven: true,
		MaxBytes: MaxTextBytes, Stdin: true, ReportsSubagents: true, Wakeable: true,
		Events: []Event{
			{Name: "chat.message", Form: Text, Hooked: true},
			{Name: "tool.execute.after", Form: Text, Hooked: true},
			{Name: "session.idle", Form: Text, Continues: true, Hooked: true},
		},
		Sessions: Sessions{
			ShortName: "opencode", ProcessVariable: "OPENCODE_PID", ConversationVariable: "OPENCODE_SESSION_ID",
			BatchArgs: []string{"run"}, ServerArgs: []string{"serve", "web", "acp"},
			Mode: opencodeMode, EndEvent: EndEvent, ServerOutlivesRuns: true,
		},
		dialect:      dialect{readMember: readOpencodeMember},
		errorFormats: []errorFormat{{pattern: `Error: (.*)`, log: logFormat{banner: `^> \S+ · `, reach: 2}}},
	}
}

func opencodeMode(getenv func(string) string) Mode {
	if getenv("TUNDISH_OPENCODE_MODE") == "run" {
		return Headless
	}
	return Unstated
}

func readOpencodeMember(in *Input, name string, value json.RawMessage) {
	switch name {
	case "is_subagent":
		in.Subagent = in.Subagent || string(value) == "true"
	case "takes_no_text":
		in.TakesNoText = string(value) == "true"
	case "lists_items":
		in.ListsItems = string(value) == "true"
	case "unconfirmed_items":
		if json.Unmarshal(value, &in.UnconfirmedItems) != nil {
			in.UnconfirmedItems = nil
		}
	}
}
