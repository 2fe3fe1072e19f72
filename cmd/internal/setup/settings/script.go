package settings

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
	"github.com/tundish-go/tundish/domain"
)

// script is the editor of a JavaScript file that init writes as a whole.
type script struct {
	host   string   // the host's name
	events []string // at which the script pulls; nil if it runs tundish wake instead
	text   string   // contains the line scriptCommand
	// sums has the SHA-256 sum of each release's text, before the command was filled in. The last one is
	// the sum of text.
	sums []string
}

const commandMark = "const command = "

// scriptCommand is the line of a script into which init puts the hook's command.
const scriptCommand = commandMark + `["tundish"]`

// waits reports whether the script runs tundish wake rather than tundish pull.
func (s script) waits() bool { return s.events == nil }

func (s script) commands() hookCommands { return hookCommands{host: s.host} }

func (s script) find(text []byte) ([]hook, error) {
	for i, line := range edit.Lines(text) {
		list, ok := strings.CutPrefix(strings.TrimSpace(line), commandMark)
		var words []string
		if !ok || json.Unmarshal([]byte(strings.TrimSuffix(list, ";")), &words) != nil || !isHookCommand(words, s.host) {
			continue
		}
		if s.waits() {
			return []hook{{words: words, line: i + 1}}, nil
		}
		var found []hook
		for _, event := range s.events {
			found = append(found, hook{event: event, words: words, line: i + 1})
		}
		return found, nil
	}
	return nil, nil
}

func (s script) set(text []byte, options Options) ([]byte, error) {
	found, err := s.find(text)
	if len(text) > 0 && (err != nil || len(found) == 0) {
		return nil, &edit.PositionError{Line: 1, Text: "there is a plugin that tundish did not write"}
	}
	words := options.Command
	if s.waits() {
		flags, _ := options.wakeFlags(found)
		words = s.commands().wake(words, flags)
	}
	return withCommand(s.text, words), nil
}

// withCommand returns the text of a script with a command filled in.
func withCommand(text string, words []string) []byte {
	return []byte(strings.Replace(text, scriptCommand, commandMark+quotedList(words), 1))
}

func (script) unset([]byte, []byte) ([]byte, error) { return nil, nil }

func (s script) loses(before, after []byte) bool {
	return len(before) > 0 && !bytes.Equal(before, after) && !s.isUnedited(before)
}

// isUnedited reports whether a script is as this or an earlier release wrote it, for any subscriber.
func (s script) isUnedited(text []byte) bool {
	found, err := s.find(text)
	if err != nil || len(found) == 0 || !s.commands().isUnedited(found[0].words) {
		return false
	}
	return slices.Contains(s.sums, sumWithoutCommand(text, found[0].words))
}

// isOutdated reports whether a script has the text of an earlier release, with any command.
func (s script) isOutdated(text []byte) bool {
	found, err := s.find(text)
	if err != nil || len(found) == 0 {
		return false
	}
	return slices.Contains(s.sums[:len(s.sums)-1], sumWithoutCommand(text, found[0].words))
}

// sumWithoutCommand returns the sum that a script had before its command was filled in.
func sumWithoutCommand(text []byte, words []string) string {
	return sumOf(strings.Replace(string(text), commandMark+quotedList(words), scriptCommand, 1))
}

func sumOf(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }

// withScript makes a script the host's file of hooks. The script has its own time limit.
func (s Settings) withScript(pulls script) Settings {
	pulls.host, pulls.events = s.Name, s.HookEvents()
	s.hookFile.editor = pulls
	s.checkHooksEnabled = pulls.checkUnedited
	return s
}

// checkUnedited reports whether somebody has edited the script.
func (s script) checkUnedited(p Place, path string, found []hook) []Finding {
	f, err := readFile(path)
	if err != nil || len(found) == 0 || s.isUnedited(f.text) {
		return nil
	}
	return []Finding{{
		Note, path + " was changed by hand since init wrote it",
		"to write it again and keep the changed one next to it, " + repairRemedy(s.host, p, found[0].words, ""),
	}}
}

// quotedList returns a list that is valid JSON, YAML and JavaScript.
func quotedList(words []string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = domain.JSON(word)
	}
	return "[" + strings.Join(quoted, ", ") + "]"
}
