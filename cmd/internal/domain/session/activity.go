package session

// Subagent says where the host reports what a session's subagent is doing.
type Subagent struct {
	Trace    string // as in Session; a host may report all subagents in the session's own
	DialogAt int64  // as in Session
}

// Activity is what a session, or one agent in it, is doing.
type Activity struct {
	InTurn          bool // hooks deliver the mail, so there is nothing to wake
	HasBusySubagent bool
	Dialog          OpenDialog
}

// OpenDialog is a dialog at which the host waits for its user. The zero value means none.
type OpenDialog struct {
	Kind        string
	AnnouncedAt int64  // Unix microseconds of its hook; 0 if the host reports it in its trace
	Transcript  string // the file that logs the call for which it asks; may be empty
	OfSubagent  bool   // it does not keep the session from reading mail
}

// WithSubagent adds what one subagent is doing. A session works or waits as long as one of its subagents
// does, but is not in a turn for that, so mail still wakes it (SEE-5.1).
func (a Activity) WithSubagent(subagent Activity) Activity {
	a.HasBusySubagent = a.HasBusySubagent || subagent.InTurn
	if a.Dialog.Kind == "" && subagent.Dialog.Kind != "" {
		a.Dialog = subagent.Dialog
		a.Dialog.OfSubagent = true
	}
	return a
}

// IsAtWork reports whether the session or one of its subagents is in a turn.
func (a Activity) IsAtWork() bool { return a.InTurn || a.HasBusySubagent }
