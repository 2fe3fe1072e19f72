package agent

import (
	"bytes"
	"encoding/json"
	"slices"
	"time"
)

// failureTail is how many bytes of a transcript are searched. Claude Code writes lines of 64 KB
// between two answers.
const failureTail = 512 << 10

// statusUnauthorized is the HTTP status of a refused login. Hooks do not link net/http.
const statusUnauthorized = 401

// Failure is an error of the model's API that has ended a turn. The zero value stands for none.
type Failure struct {
	At    time.Time
	Code  string    // the host's word for it, such as server_error
	Login bool      // the API has refused the login
	Limit bool      // a usage limit is reached, or the credit is spent
	Reset time.Time // of that limit, even if it is past; zero if the host names none
}

// LastFailure returns the error that ended the last finished turn in a transcript. It returns the
// zero value if the turn ended otherwise, if the model has answered since, or if the transcript
// cannot be read or understood.
func (h Host) LastFailure(transcript string) Failure {
	find := map[string]func([][]byte, time.Time) Failure{"claude-code": claudeFailure, "codex": codexFailure}[h.Name]
	if find == nil {
		return Failure{}
	}
	text, changed := transcriptTail(transcript, failureTail)
	return find(bytes.Split(text, []byte("\n")), changed)
}

// lineTime returns the time of a transcript's line, or that of the file if the line has none.
func lineTime(timestamp string, changed time.Time) time.Time {
	if at, err := time.Parse(time.RFC3339, timestamp); err == nil {
		return at
	}
	return changed
}

func claudeFailure(lines [][]byte, changed time.Time) Failure {
	for _, text := range slices.Backward(lines) {
		var line struct {
			Type, Error, Timestamp string
			IsSidechain            bool
			APIErrorStatus         int
			Message                struct{ Model string }
			QuotaLimits            struct{ ResetsAt int64 }
		}
		if !bytes.Contains(text, []byte(`"assistant"`)) || json.Unmarshal(text, &line) != nil || line.Type != "assistant" || line.IsSidechain {
			continue
		}
		if line.Error == "" && line.Message.Model == "<synthetic>" { // the host's own words are no answer
			continue
		}
		if line.Error == "" {
			return Failure{}
		}

		failure := Failure{At: lineTime(line.Timestamp, changed), Code: line.Error}
		switch {
		case line.Error == "authentication_failed", line.Error == "oauth_org_not_allowed", line.APIErrorStatus == statusUnauthorized:
			failure.Login = true
		case line.Error == "billing_error":
			failure.Limit = true
		case line.Error == "rate_limit" && line.QuotaLimits.ResetsAt > 0: // without a reset, the API is only busy
			failure.Limit, failure.Reset = true, time.Unix(line.QuotaLimits.ResetsAt, 0)
		}
		return failure
	}
	return Failure{}
}
