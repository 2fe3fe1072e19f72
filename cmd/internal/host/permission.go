package host

import (
	"bytes"
	"encoding/json"
	"path"
	"regexp"
	"slices"
)

// Subject names a call for the user, as in "Bash: git". It never includes an argument or the value of
// a variable, which can hold secrets (SEE-3.5).
func (c ToolStep) Subject() string {
	if !regexp.MustCompile(`^[\w.-]{1,64}$`).MatchString(c.Tool) {
		return ""
	}
	isShell := slices.Contains([]string{"Bash", "PowerShell", "exec_command", "shell_command"}, c.Tool) // another tool may mean anything by a command
	if program := programOf(c.Command); isShell && program != "" {
		return c.Tool + ": " + program
	}
	return c.Tool
}

// programOf returns the name of the program that a command line runs first, apart from cd. It returns
// "" if only a shell could tell.
func programOf(line string) string {
	const (
		word    = `(?:[\w./:@%+,~=-]|'[^']*'|"[^"\\$\x60]*")+`
		prelude = `\s*(?:cd +` + word + ` *(?:&&|;)\s*|\w+=` + word + ` +)*`
	)
	match := regexp.MustCompile(`^` + prelude + `([\w./~+-]{1,200})(?:[\s;|&]|$)`).FindStringSubmatch(line)
	if match == nil {
		return ""
	}
	return path.Base(match[1])
}

// turnTailBytes is how many bytes at the end of a transcript are searched for the start of a turn.
const turnTailBytes = 8 << 20

// codexReviewsItself implements Sessions.AnswersItself. Codex logs who reviews the requests of a turn
// when the turn begins. If that entry cannot be found, the user counts as asked.
func codexReviewsItself(in Input) bool {
	text, _ := transcriptTail(in.Transcript, turnTailBytes)
	for _, line := range slices.Backward(bytes.Split(text, []byte("\n"))) {
		var entry struct {
			Type    string
			Payload struct {
				Turn     string `json:"turn_id"`
				Reviewer string `json:"approvals_reviewer"`
			}
		}
		if !bytes.Contains(line, []byte(`"turn_context"`)) || json.Unmarshal(line, &entry) != nil {
			continue
		}
		if entry.Type == "turn_context" && entry.Payload.Turn == in.Turn {
			return slices.Contains([]string{"auto_review", "guardian_subagent"}, entry.Payload.Reviewer) // the second is its earlier name
		}
	}
	return false
}
