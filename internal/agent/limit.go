package agent

import (
	"bytes"
	"encoding/json"
	"slices"
	"time"
)

// limitTail is how many bytes of a transcript are searched. Claude Code writes lines of 64 KB
// between two answers.
const limitTail = 512 << 10

// LimitedUntil returns when the usage limit resets that ended the last finished turn in a
// transcript, even if that is past. It returns zero if the turn ended otherwise, if the model has
// answered since, or if the transcript cannot be read or understood.
func (h Host) LimitedUntil(transcript string) time.Time {
	read := map[string]func([][]byte) int64{"claude-code": claudeLimit, "codex": codexLimit}[h.Name]
	if read == nil {
		return time.Time{}
	}
	text, _ := transcriptTail(transcript, limitTail)
	if seconds := read(bytes.Split(text, []byte("\n"))); seconds > 0 {
		return time.Unix(seconds, 0)
	}
	return time.Time{}
}

func claudeLimit(lines [][]byte) (reset int64) {
	for _, text := range slices.Backward(lines) {
		var line struct {
			Type, Error string
			IsSidechain bool
			Message     struct{ Model string }
			QuotaLimits struct{ ResetsAt int64 }
		}
		if !bytes.Contains(text, []byte(`"assistant"`)) || json.Unmarshal(text, &line) != nil || line.Type != "assistant" || line.IsSidechain {
			continue
		}
		if line.Error == "rate_limit" {
			return line.QuotaLimits.ResetsAt
		}
		if line.Error != "" || line.Message.Model != "<synthetic>" { // the host's own words are no answer
			return 0
		}
	}
	return 0
}

// codexLimit finds the error that ended a turn, and then the usage that was reported before it.
func codexLimit(lines [][]byte) (reset int64) {
	limited := false
	for _, text := range slices.Backward(lines) {
		var line struct {
			Payload struct {
				Type, Role string
				Error      struct {
					Kind any `json:"codex_error_info"`
				}
				Windows struct{ Primary, Secondary codexWindow } `json:"rate_limits"`
			}
		}
		if json.Unmarshal(text, &line) != nil {
			continue
		}
		switch p := line.Payload; {
		case limited && p.Type == "token_count":
			return max(p.Windows.Primary.blocksUntil(), p.Windows.Secondary.blocksUntil())
		case limited:
		case p.Type == "task_complete" && p.Error.Kind == "usage_limit_exceeded":
			limited = true
		case p.Role == "assistant",
			slices.Contains([]string{"task_complete", "turn_aborted", "reasoning", "function_call", "custom_tool_call"}, p.Type):
			return 0
		}
	}
	return 0
}

// codexWindow is the usage in a span of time, such as five hours or a week.
type codexWindow struct {
	Used  float64 `json:"used_percent"`
	Reset int64   `json:"resets_at"`
}

func (w codexWindow) blocksUntil() int64 {
	if w.Used < 100 {
		return 0
	}
	return w.Reset
}
