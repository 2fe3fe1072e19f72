package host

// Copilot describes GitHub Copilot CLI. For the events listed here, a hook's input does not name
// the event, so each hook's command passes --event. The sessionStart hook does not run until the
// first prompt. Text that a hook prints at the notification event becomes a new prompt.
func Copilot() Host {
	return Host{
		Name: "copilot", Title: "GitHub Copilot CLI", Proven: true,
		MaxBytes: MaxTextBytes, Stdin: true, Wakeable: true,
		Events: []Event{
			{Name: "sessionStart", Form: Addition, Hooked: true},
			{Name: "userPromptSubmitted", Form: Addition, Hooked: true},
			{Name: "preToolUse", Form: Addition},
			{Name: "postToolUse", Form: Addition, Hooked: true},
			{Name: "notification", Form: Addition, Continues: true},
			{Name: "agentStop", Form: Block, Continues: true, Hooked: true},
		},
		Sessions: Sessions{
			ShortName: "copilot", ConversationVariable: "COPILOT_AGENT_SESSION_ID", FolderVariable: "COPILOT_PROJECT_DIR",
			BatchArgs: []string{"-p", "--prompt"}, ServerArgs: []string{"--acp"}, StartEvent: "sessionStart",
			MaxContinuations:  8, // tool calls do not restart the count
			PromptsBeginTurns: true, Transcript: copilotTranscript,
		},
		readEvidence: readCopilotEvidence,
		classifyLine: classifyCopilotLine,
	}
}
