package host

// Pi describes pi, which has extensions in place of hooks. The extension of tundish describes the
// event on standard input, and takes plain text.
//
// pi overwrites the arguments of its process with its name, so they don't show whether it is
// interactive. The extension passes pi's mode in TUNDISH_PI_MODE, and its process id in
// TUNDISH_PI_PID.
func Pi() Host {
	return Host{
		Name: "pi", Title: "pi", Proven: true,
		MaxBytes: MaxTextBytes, Stdin: true, ReportsSubagents: true, Wakeable: true,
		Events: []Event{
			{Name: "session_start", Form: Text, Opens: true, Hooked: true},
			{Name: "before_agent_start", Form: Text, Hooked: true},
			{Name: "turn_end", Form: Text, Hooked: true},
			{Name: "agent_before_settle", Form: Text, Continues: true, Hooked: true},
		},
		Sessions: Sessions{ShortName: "pi", ConversationVariable: "PI_SESSION_ID", ProcessVariable: "TUNDISH_PI_PID", StartEvent: "session_start", Mode: piMode},
		dialect:  dialect{shellTools: []string{"bash", "powershell"}},
	}
}

func piMode(getenv func(string) string) Mode {
	switch getenv("TUNDISH_PI_MODE") {
	case "":
		return Unstated
	case "tui":
		return Attended
	}
	return Headless
}
