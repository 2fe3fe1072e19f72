package host

import "encoding/json"

// Opencode describes opencode, which has plugins in place of hooks. The plugin of tundish describes the event
// on standard input, and takes plain text. At session.idle it sends the text as a prompt.
func Opencode() Host {
	return Host{
		Name: "opencode", Title: "opencode", Proven: true,
		MaxBytes: MaxTextBytes, Stdin: true, ReportsSubagents: true, Wakeable: true,
		Events: []Event{
			{Name: "chat.message", Form: Text, Hooked: true},
			{Name: "tool.execute.after", Form: Text, Hooked: true},
			{Name: "session.idle", Form: Text, Continues: true, Hooked: true},
		},
		Sessions:     Sessions{ShortName: "opencode", ProcessVariable: "OPENCODE_PID", BatchArgs: []string{"run"}, ServerArgs: []string{"serve", "web", "acp"}},
		dialect:      dialect{readMember: readOpencodeMember},
		errorFormats: []errorFormat{{pattern: `Error: (.*)`, log: logFormat{banner: `^> \S+ · `, reach: 2}}},
	}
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
