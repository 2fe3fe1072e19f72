package host

import (
	"bufio"
	"encoding/json"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"
	"unicode/utf16"
)

const claudeStateVariable = "CLAUDE_CONFIG_DIR"

// maxTranscriptStart is how much of a transcript is searched for its first prompt, in bytes.
const maxTranscriptStart = 4 << 20

// watchClaudeConversations compares the folder's transcripts before and after a run, because claude -p prints no id.
func watchClaudeConversations(run HeadlessRun) conversationFinder {
	transcripts := os.DirFS(filepath.Join(run.stateFolder(claudeStateVariable, ".claude"), "projects", claudeProjectName(run.Folder)))
	before, _ := fs.Glob(transcripts, "*.jsonl") // only a malformed pattern is an error
	return func([]string) (ids []string) {
		after, _ := fs.Glob(transcripts, "*.jsonl")
		for _, name := range after {
			if _, isOld := slices.BinarySearch(before, name); isOld {
				continue
			}
			if !isClaudeRunWith(transcripts, name, strings.TrimSpace(run.Input)) {
				name = ""
			}
			ids = append(ids, strings.TrimSuffix(name, ".jsonl"))
		}
		return ids
	}
}

// claudeProjectName has a dash for each UTF-16 code unit that is not an ASCII letter or digit.
func claudeProjectName(folder string) string {
	var name []byte
	for _, unit := range utf16.Encode([]rune(folder)) {
		if unit > unicode.MaxASCII || !unicode.In(rune(unit), unicode.Letter, unicode.Digit) {
			unit = '-'
		}
		name = append(name, byte(unit))
	}
	return string(name)
}

// isClaudeRunWith reports whether a transcript's first prompt contains the input, and was not typed in a terminal.
func isClaudeRunWith(transcripts fs.FS, name, input string) bool {
	file, err := transcripts.Open(name)
	if err != nil {
		return false
	}
	defer file.Close()
	lines := bufio.NewScanner(io.LimitReader(file, maxTranscriptStart))
	for lines.Buffer(nil, maxTranscriptStart); lines.Scan(); {
		var entry struct {
			Type, Entrypoint string
			Message          struct{ Content string }
		}
		if json.Unmarshal(lines.Bytes(), &entry) == nil && entry.Type == "user" {
			return entry.Entrypoint != "cli" && strings.Contains(entry.Message.Content, input)
		}
	}
	return false
}
