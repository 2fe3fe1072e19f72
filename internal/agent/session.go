package agent

// Sessions says what a host tells about its sessions.
type Sessions struct {
	// Short ends the names of its sessions, as in app.claude. Empty means the name of the host.
	Short string
}

func claudeSessions() Sessions { return Sessions{Short: "claude"} }

func codexSessions() Sessions { return Sessions{Short: "codex"} }

func geminiSessions() Sessions { return Sessions{Short: "gemini"} }

func opencodeSessions() Sessions { return Sessions{Short: "opencode"} }

func copilotSessions() Sessions { return Sessions{Short: "copilot"} }
