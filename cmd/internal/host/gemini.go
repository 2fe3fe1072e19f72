package host

// Gemini describes Gemini CLI. Its input does not show whether a subagent called a tool.
func Gemini() Host {
	return Host{
		Name: "gemini", Title: "Gemini CLI", Proven: true,
		MaxBytes: MaxTextBytes, Stdin: true, ProjectVariable: "GEMINI_PROJECT_DIR",
		Events: []Event{
			{Name: "SessionStart", Form: Envelope, Hooked: true},
			{Name: "BeforeAgent", Form: Envelope, Hooked: true},
			{Name: "AfterTool", Form: Envelope, MayBeSubagent: true, Hooked: true},
			{Name: "AfterAgent", Form: Deny, Continues: true, Hooked: true},
		},
		Sessions: Sessions{
			ShortName: "gemini", FolderVariable: "GEMINI_PROJECT_DIR", BatchArgs: []string{"-p", "--prompt"}, StartEvent: "SessionStart",
			MaxContinuations:  99, // after a tool call, its input says that the turn was not continued
			PromptsBeginTurns: true, RollsBackTurns: true,
		},
		readEvidence: readGeminiEvidence,
		classifyLine: classifyGeminiLine,
		dialect:      dialect{afterToolEvent: "AfterTool", shellTools: []string{"run_shell_command"}},
		errorFormats: []errorFormat{
			{pattern: `\[API Error: (.*)`, isOfAPI: true, place: anywhere},
			{pattern: `An unexpected critical error occurred: (.*)`, place: anywhere},
		},
	}
}
