package host

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"time"
)

// codexLine is a line of Codex's transcript.
type codexLine struct {
	Timestamp string
	Payload   struct {
		Type, Role string
		Error      *codexError
		Windows    struct{ Primary, Secondary codexWindow } `json:"rate_limits"`
	}
}

type codexError struct {
	Message string
	Info    json.RawMessage `json:"codex_error_info"` // a word, or an object with that word as its only key
}

// codexWindow is the state of one of Codex's usage limits, which applies to a period such as five
// hours or a week.
type codexWindow struct {
	Used  float64 `json:"used_percent"`
	Reset int64   `json:"resets_at"`
}

// codexFailure implements Sessions.Failure. It searches backward for the end of a turn, or for any later
// output of the model.
func codexFailure(lines [][]byte, changed time.Time) Failure {
	for i, text := range slices.Backward(lines) {
		var line codexLine
		if json.Unmarshal(text, &line) != nil {
			continue
		}
		p := line.Payload
		if p.Type == "task_complete" && p.Error != nil {
			return p.Error.failure(lineTime(line.Timestamp, changed), lines[:i])
		}
		if p.Role == "assistant" || slices.Contains([]string{"task_complete", "turn_aborted", "reasoning", "function_call", "custom_tool_call"}, p.Type) {
			return Failure{}
		}
	}
	return Failure{}
}

// failure classifies the error that ended a turn. before has the transcript's earlier lines.
func (e *codexError) failure(at time.Time, before [][]byte) Failure {
	code, status := e.code()
	failure := Failure{At: at, Code: code}
	switch {
	case code == "unauthorized", status == statusUnauthorized:
		failure.Login = true
	case code == "usage_limit_exceeded":
		failure.Limit = true
		if failure.Reset = resetOfWindows(before); !failure.Reset.After(at) {
			failure.Reset = resetInMessage(e.Message, at.Local())
		}
	}
	return failure
}

// code returns Codex's error code, and the HTTP status if the error includes one.
func (e *codexError) code() (word string, status int) {
	var detailed map[string]struct {
		Status int `json:"http_status_code"`
	}
	_ = json.Unmarshal(e.Info, &detailed) // it stays empty for a plain word
	for word, details := range detailed {
		return word, details.Status
	}
	return jsonString(e.Info), 0
}

// resetOfWindows returns when the exhausted usage limits reset, according to the last usage report
// in lines. If several are exhausted, it returns the latest time. It returns zero if the report
// shows none. That is common, because Codex omits the windows of named limits from the report.
func resetOfWindows(lines [][]byte) (reset time.Time) {
	for _, text := range slices.Backward(lines) {
		var line codexLine
		if !bytes.Contains(text, []byte(`"token_count"`)) || json.Unmarshal(text, &line) != nil || line.Payload.Type != "token_count" {
			continue
		}
		for _, window := range []codexWindow{line.Payload.Windows.Primary, line.Payload.Windows.Secondary} {
			if end := time.Unix(window.Reset, 0); window.Used >= 100 && end.After(reset) {
				reset = end
			}
		}
		break
	}
	return reset
}

// resetInMessage parses the time in an error message such as "try again at 6:43 AM" or "try again
// at Dec 29th, 2026 8:43 PM". written is the time of the message, and supplies the time zone and
// any missing date. Codex omits the seconds, so the result is the end of the stated minute. It is
// zero if the message has no such time.
func resetInMessage(message string, written time.Time) time.Time {
	found := regexp.MustCompile(`[Tt]ry again at (?:(\w{3} \d\d?)\w\w, (\d{4}) )?(\d\d?:\d\d [AP]M)`).FindStringSubmatch(message)
	if found == nil {
		return time.Time{}
	}
	date, clock := found[1]+" "+found[2], found[3]
	if found[1] == "" {
		date = written.Format("Jan 2 2006")
	}
	reset, err := time.ParseInLocation("Jan 2 2006 3:04 PM", date+" "+clock, written.Location())
	if err != nil {
		return time.Time{}
	}
	return reset.Add(time.Minute)
}
