package config

import (
	"cmp"
	"errors"
	"hash/fnv"
	"io/fs"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"go.yaml.in/yaml/v3"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/source"
)

// SourcesFile is the only file that can define sources (SRC-1.1).
const SourcesFile = "~/.config/tundish/sources.yml"

// sourcesReading is a part of the file's digest. Change it if the same text must get another schedule than the last
// release has stored for it.
const sourcesReading = "2"

// ReadSources reads the user's sources.yml, but does not parse it yet. The result's Parse method returns *domain.Error
// values. The compile function checks a jq expression and returns an error if it is invalid.
func ReadSources(home func() (string, error), compile func(string) error) source.File {
	path, err := UnderHome(SourcesFile, home)
	if err != nil { // without a home folder, there is no such file
		return source.File{}
	}

	text, _, err := readFile(path)
	switch {
	case errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR):
		return source.File{}
	case err != nil:
		return source.File{Path: path, Parse: func() ([]source.Source, error) { return nil, value{file: path}.errorf("%w", err) }}
	}

	digest := fnv.New64a()
	_, _ = digest.Write([]byte(sourcesReading)) // it never fails
	_, _ = digest.Write(text)
	return source.File{Path: path, Digest: strconv.FormatUint(digest.Sum64(), 36), Parse: func() ([]source.Source, error) {
		all, err := parseSources(path, text, home, compile)
		if err != nil {
			return nil, addInvisibleCharacterHint(err, text)
		}
		return all, nil
	}}
}

func parseSources(file string, text []byte, home func() (string, error), compile func(string) error) (all []source.Source, err error) {
	if len(text) > maxFileBytes {
		return nil, value{file: file}.errorf("the file is longer than %d bytes, which is too long for a list of sources", maxFileBytes)
	}

	root, err := parseDocument(file, text)
	if err != nil || root.isNull() {
		return nil, err
	}
	if root.node.Kind != yaml.MappingNode {
		return nil, root.errorf("the file holds %s; begin each source with its name, such as issues:, and indent its keys below that", root.describeDiscreetly())
	}

	lines := strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(text)), "\n")
	err = root.forEachKey(func(name string, v value) error {
		s, err := readSource(name, v, home)
		if err != nil {
			return err
		}
		s.CutLine = findCutLine(v, lines)
		all = append(all, s)
		return cmp.Or(checkExpression(s.JQ, v.child("jq"), compile), checkExpression(s.ID, v.child("id"), compile))
	})
	return all, err
}

// findCutLine returns the number of the line in which an entry's unquoted text runs into a comment that was
// probably meant as text, as in "Merge #482". It returns 0 if there is none (SRC-1.4).
func findCutLine(entry value, lines []string) int {
	text := entry.child("text")
	isUnquoted := text.node != nil && text.node.Style == 0
	if !isUnquoted {
		return 0
	}
	if entry.node.Style == yaml.FlowStyle {
		return findCutLineInBraces(text, lines)
	}

	keyIndent := entry.node.Content[0].Column - 1
	for number := text.line; number <= len(lines); number++ {
		line := strings.ReplaceAll(lines[number-1], "\t", " ")
		content := strings.TrimLeft(line, " ")
		isAfterText := number > text.line && content != "" && len(line)-len(content) <= keyIndent
		if isAfterText {
			break
		}

		if hasNumberAsComment(line) || hasWordAsComment(line) {
			return number
		}
	}
	return 0
}

// findCutLineInBraces is findCutLine for an entry in braces, where a comma or a brace ends the text.
func findCutLineInBraces(text value, lines []string) int {
	start := text.node.Column - 1
	for number := text.node.Line; number <= len(lines); number++ {
		characters := []rune(strings.ReplaceAll(lines[number-1], "\t", " "))
		line := " " + string(characters[min(start, len(characters)):])
		start = 0

		beforeComment, _, _ := strings.Cut(line, " #")
		if strings.ContainsAny(beforeComment, ",}") {
			break
		}
		if hasNumberAsComment(line) || hasWordAsComment(line) {
			return number
		}
	}
	return 0
}

// hasNumberAsComment reports whether a line has a comment that begins with a digit, as in "#482" or "# 482".
func hasNumberAsComment(line string) bool {
	comment := strings.TrimLeft(commentOf(line), " ")
	return comment != "" && '0' <= comment[0] && comment[0] <= '9'
}

// hasWordAsComment reports whether a line has a comment with no space after its #, as in "#general".
func hasWordAsComment(line string) bool {
	comment := commentOf(line)
	return comment != "" && comment[0] != ' '
}

// commentOf returns what follows the number signs that begin a line's comment.
func commentOf(line string) string {
	_, comment, _ := strings.Cut(line, " #")
	return strings.TrimLeft(comment, "#")
}

// checkExpression checks that the text of v is empty, or can be compiled.
func checkExpression(text string, v value, compile func(string) error) error {
	if text == "" {
		return nil
	}
	if err := compile(text); err != nil {
		return v.errorf("%w", err)
	}
	return nil
}

// readSource reads one entry (SRC-1.2).
func readSource(name string, v value, home func() (string, error)) (source.Source, error) {
	s := source.Source{Name: name}
	if inbox.CheckSubscriber(name) != nil || len(name) > source.MaxNameBytes {
		return s, v.errorf("this cannot be the name of a source; use 1 to %d of A-Z a-z 0-9 . _ : -", source.MaxNameBytes)
	}
	if v.isNull() || v.node.Kind == yaml.ScalarNode || v.node.Kind == yaml.SequenceNode {
		return s, v.errorf("%s is not a source; indent its keys, such as to and every, below its name", v.describeDiscreetly())
	}

	v.warnings = &s.Warnings
	err := v.read(keys{
		{"to", func(v value) error { return v.readMailboxOwner(&s.To) }},
		{"every", (*seconds)(&s.Every)},
		{"command", func(v value) error { return v.readCommand(&s.Command, "[gh, issue, list]", home) }},
		{"jq", &s.JQ},
		{"id", &s.ID},
		{"start", func(v value) error {
			if s.OnlyNew = v.node.Value == "new"; !s.OnlyNew && v.node.Value != "all" {
				return v.errorf("%s is not a start; write all or new", v.describe())
			}
			return nil
		}},
		{"text", &s.Text},
	})
	if err != nil {
		return s, err
	}

	s.Text = strings.TrimSpace(s.Text)
	return s, checkSource(s, v)
}

// checkSource checks that the keys of an entry are complete, and fit together.
func checkSource(s source.Source, v value) error {
	hasKeyOfCommand := s.JQ != "" || s.ID != "" || !v.child("start").isNull()
	switch {
	case s.To == "":
		return v.Wrong("to", "the recipient is missing; name a session or a role, as tundish agents lists them")
	case v.child("every").isNull():
		return v.Wrong("every", "the pause between runs is missing; write a duration such as 5m")
	case len(s.Text) > source.MaxTextBytes:
		return v.child("text").errorf("the text has %d bytes; write at most %d", len(s.Text), source.MaxTextBytes)
	case s.IsTimer() && (s.Text == "" || hasKeyOfCommand):
		return v.Wrong("command", "the command is missing; a timer needs none, but has exactly the keys to, every and text")
	case s.IsTimer() && s.Every < source.MinTimerEvery:
		return v.child("every").errorf("%ds is too short for a timer; write 1m or more", s.Every)
	case s.Every < source.MinEvery:
		return v.child("every").errorf("%ds is too short; write %ds or more", s.Every, source.MinEvery)
	case s.ID != "" && s.JQ == "":
		return v.Wrong("id", "an id needs the key jq; if each JSON value of the output is an event, write jq: .")
	case !s.IsTimer() && !filepath.IsAbs(s.Command[0]) && filepath.Base(s.Command[0]) != s.Command[0]:
		program, _, _ := strings.Cut(s.Command[0], " ") // its arguments may follow by mistake
		return v.child("command").errorf("%q is neither the bare name of a program nor a whole path; write it with / or ~/ at its start, "+
			"and put commas between the words", domain.Shorten(program))
	}
	return nil
}
