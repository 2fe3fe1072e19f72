package host

import "encoding/json"

// cursorTurns is how often a hook of Cursor may continue a turn by default.
const cursorTurns = 5

// Cursor describes Cursor, from its documentation. It takes text when a session starts, after tools, and as a
// message that follows a turn. beforeSubmitPrompt is left out, because it takes no text for the model.
func Cursor() Host {
	return Host{
		Name: "cursor", Title: "Cursor", MaxBytes: MaxTextBytes, Stdin: true,
		Events: []Event{
			{Name: "sessionStart", Form: Context, Hooked: true},
			{Name: "postToolUse", Form: Context, Hooked: true},
			{Name: "stop", Form: Followup, Continues: true, Hooked: true},
		},
		dialect: dialect{readMember: readCursorMember},
	}
}

// readCursorMember sets in.Ending if a member of Cursor's input shows that the turn accepts no
// follow-up message: the turn has failed, was aborted, or was continued too often.
func readCursorMember(in *Input, name string, value json.RawMessage) {
	switch name {
	case "status":
		if status := jsonString(value); status != "" && status != "completed" {
			in.Ending = true
		}
	case "loop_count":
		var turns float64
		if json.Unmarshal(value, &turns) == nil && turns >= cursorTurns {
			in.Ending = true
		}
	}
}
