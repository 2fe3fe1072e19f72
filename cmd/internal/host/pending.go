package host

import (
	"bytes"
	"slices"
)

// PendingCall returns the call of a tool that has no result yet, according to a transcript. That is the
// call for which a permission prompt asks. It returns the zero value if there is not exactly one such
// call. The command can hold secrets, and must not be stored.
func (h Host) PendingCall(transcript string) ToolStep {
	if h.Sessions.ToolSteps == nil {
		return ToolStep{}
	}
	text, _ := transcriptTail(transcript, failureTailBytes)
	var pending []ToolStep
	for line := range bytes.Lines(text) {
		for _, step := range h.Sessions.ToolSteps(line) {
			pending = slices.DeleteFunc(pending, func(call ToolStep) bool { return call.ID == step.ID })
			if !step.IsResult {
				pending = append(pending, step)
			}
		}
	}
	if len(pending) != 1 {
		return ToolStep{}
	}
	return pending[0]
}

// ToolStep is the call of a tool in a transcript, or its result.
type ToolStep struct {
	ID        string // shared by a call and its result
	IsResult  bool
	Command   string // set if a call runs a shell command
	Tool      string // set for a call
	Questions string // what a call asks the user, one question on each line
}
