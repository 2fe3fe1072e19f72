package config

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/address"
)

// value is a YAML value together with its place in the file, which errors name.
type value struct {
	node *yaml.Node // nil for a key that is not there
	file string     // path of the file
	line int        // the line of its key, from 1; 0 if an error is about no particular line
	key  string     // dotted, such as queues.ci.max_age; empty for the whole file

	warnings *[]string // collects the warnings about the whole file; nil for none
}

// seconds is a duration in the inbox's syntax, stored as whole seconds.
type seconds int64

// parseDocument parses a file that must hold one YAML document, and returns its root. The root has
// no node if the file has only white space and comments.
func parseDocument(file string, text []byte) (value, error) {
	root := value{file: file}
	if err := domain.CheckEncoding("the file", text); err != nil {
		root.line = 1
		return root, root.errorf("%w", err)
	}
	for line := range bytes.Lines(text) {
		root.line++
		if !utf8.Valid(line) {
			return root, root.errorf("the text is not UTF-8; save the file as UTF-8")
		}
	}

	root.line = 0
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	var first, second yaml.Node
	err := decoder.Decode(&first)
	if err == nil {
		root.node, root.line = first.Content[0], first.Content[0].Line
		if err = decoder.Decode(&second); err == nil {
			root.line = second.Line
			return root, root.errorf("a second document starts here; keep one")
		}
	}
	if errors.Is(err, io.EOF) {
		return root, nil
	}

	// The YAML parser has the line only in the text of its error.
	reason := strings.TrimPrefix(err.Error(), "yaml: ")
	root.line = 0
	if n, _ := fmt.Sscanf(reason, "line %d:", &root.line); n == 1 {
		_, reason, _ = strings.Cut(reason, ": ")
	}
	if hasValueEndingInColon(text, root.line) {
		reason += `; put a value that ends with a colon in quotation marks, as in deliver: "mail:"`
	}
	return root, root.errorf("this is not YAML: %s", reason)
}

// hasValueEndingInColon reports whether the line with a number, from 1, has a key whose unquoted value ends with a colon.
// YAML takes that value for another key.
func hasValueEndingInColon(text []byte, number int) bool {
	lines := bytes.Split(text, []byte("\n"))
	if number < 1 || number > len(lines) {
		return false
	}
	return regexp.MustCompile(`^[ -]*\w+: +\w[^#]*:\s*( #.*)?$`).Match(lines[number-1])
}

// errorf returns an error about the value, which names its file, line and key (CFG-2).
func (v value) errorf(format string, args ...any) error {
	return &domain.Error{
		Code: domain.Invalid, Text: "the configuration cannot be used: " + v.place(), Err: fmt.Errorf(format, args...),
	}
}

// place returns the value's file, line and key.
func (v value) place() string {
	place := v.file
	if v.line > 0 {
		place += ":" + strconv.Itoa(v.line)
	}
	if v.key != "" {
		place += ": " + hideSecrets(v.key)
	}
	return place
}

// warnOfMissingUnit adds a warning if a duration is a bare number. That means seconds, but its author may have
// meant days (CFG-2.11).
func (v value) warnOfMissingUnit() {
	if number := v.node.Value; v.warnings != nil && strings.Trim(number, "0123456789") == "" {
		*v.warnings = append(*v.warnings, fmt.Sprintf("%s: %s has no unit, so it means seconds; write %[2]ss for that, or %[2]sm, %[2]sh or %[2]sd", v.place(), number))
	}
}

// Wrong returns an error about the value of a key in the mapping v. It lets other packages report
// an invalid setting with its file and line.
func (v value) Wrong(key, reason string) error { return v.child(key).errorf("%s", reason) }

// child returns the value of a key in the mapping v. If the key is missing, the result has no node,
// and the line of the mapping.
func (v value) child(key string) value {
	found := value{file: v.file, line: v.line, key: v.childKey(key)}
	if !v.isNull() {
		_ = v.forEachKey(func(name string, at value) error {
			if name == key {
				found = at
			}
			return nil
		})
	}
	return found
}

func (v value) childKey(key string) string {
	if v.key == "" || key == "" {
		return v.key + key
	}
	return v.key + "." + key
}

// forEachKey calls visit with each key and value of a mapping. It returns an error if v is not a
// mapping, or has a key that is repeated or is not plain text.
func (v value) forEachKey(visit func(name string, child value) error) error {
	if v.node.Kind != yaml.MappingNode || v.node.ShortTag() != "!!map" {
		return v.errorf("%s is not a mapping; write names with values, such as format: 1", v.describeDiscreetly())
	}

	lines := make(map[string]int, len(v.node.Content)/2)
	for i := 0; i+1 < len(v.node.Content); i += 2 {
		name := value{node: v.node.Content[i], file: v.file, line: v.node.Content[i].Line, key: v.key}
		if name.node.Kind != yaml.ScalarNode || name.isNull() || name.node.ShortTag() == "!!merge" {
			return name.errorf("%s is not a name", name.describe())
		}

		child := value{v.node.Content[i+1], v.file, name.line, v.childKey(name.node.Value), v.warnings}
		if first, twice := lines[name.node.Value]; twice {
			return child.errorf("the key was set in line %d already; keep one", first)
		}
		lines[name.node.Value] = name.line

		if err := visit(name.node.Value, child); err != nil {
			return err
		}
	}
	return nil
}

// read stores the value in the variable that into points at. Into may also be the keys of a
// mapping, or a function that reads the value itself. A key without a value counts as not set.
func (v value) read(into any) (err error) {
	if v.isNull() {
		return nil
	}
	if v.node.Kind == yaml.AliasNode {
		return v.errorf("references such as *%s are not read here; write the value", v.node.Value)
	}

	switch into := into.(type) {
	case func(value) error:
		return into(v)
	case keys:
		return v.forEachKey(into.read)
	case *string:
		return readScalar(v, into, "", "a text", func(text string) (string, error) {
			if text == "" {
				return "", errors.New("the text is empty; leave the key out instead")
			}
			return text, nil
		})
	case *bool:
		return readScalar(v, into, "!!bool", "true or false", func(text string) (bool, error) { return strings.EqualFold(text, "true"), nil })
	case *int:
		return readScalar(v, into, "!!int", "a whole number", parsePositive[int])
	case *int64:
		return readScalar(v, into, "!!int", "a whole number", parsePositive[int64])
	case *seconds:
		v.warnOfMissingUnit()
		return readScalar(v, (*int64)(into), "", "a duration", inbox.ParseDuration)
	case *time.Duration:
		v.warnOfMissingUnit()
		return readScalar(v, into, "", "a duration", inbox.ParseTimeout)
	}
	return fmt.Errorf("a %T cannot be read", into) // a mistake in keys.go
}

// readScalar parses a scalar value and stores it in into. If tag is not empty, the value must have
// that YAML tag. What describes the expected value for an error.
func readScalar[T any](v value, into *T, tag, what string, parse func(string) (T, error)) error {
	if v.node.Kind != yaml.ScalarNode || tag != "" && v.node.ShortTag() != tag {
		return v.errorf("%s is not %s", v.describe(), what)
	}
	parsed, err := parse(v.node.Value)
	if err != nil {
		return v.errorf("%w", err)
	}
	*into = parsed
	return nil
}

// parsePositive parses a whole number of at least 1.
func parsePositive[T int | int64](text string) (T, error) {
	n, err := strconv.ParseInt(text, 10, 64)
	switch {
	case err != nil || int64(T(n)) != n:
		return 0, fmt.Errorf("%s is not a whole number that fits; use one such as 25", text)
	case n < 1:
		return 0, fmt.Errorf("%d is below 1; use 1 or more, or leave the key out", n)
	}
	return T(n), nil
}

// isNull reports whether the key is missing or has no value.
func (v value) isNull() bool {
	return v.node == nil || v.node.Kind == yaml.ScalarNode && v.node.ShortTag() == "!!null"
}

// describeDiscreetly is like describe, but for a value that was found where a list or a mapping is
// expected. A string in such a place may be a whole command or a token. So it is shown only if it
// is short, and never under keys where a secret is likely (CFG-2.10).
func (v value) describeDiscreetly() string {
	const short = 8 // bytes
	isText := !v.isNull() && v.node.Kind == yaml.ScalarNode
	nearSecrets := strings.HasPrefix(v.key, "listen") || strings.HasPrefix(v.key, "watch.hosts")
	if isText && (nearSecrets || len(v.node.Value) > short) {
		return "a single value"
	}
	return v.describe()
}

// hideSecrets removes from text the parts of a URL that may be secret. It cuts the text after the
// URL's host, because the path of a chat service's webhook is a secret. If the URL has a user name,
// and so perhaps a password, it cuts the text after the scheme.
func hideSecrets(text string) string {
	if before, rest, isAddress := strings.Cut(text, "://"); isAddress {
		if strings.Contains(rest, "@") {
			return address.Hide(before) + "://…" // a password may hold any character
		}
		if end := strings.IndexAny(rest, "/?# "); end >= 0 {
			text = before + "://" + rest[:end] + "…"
		}
	}
	return address.Hide(text)
}

// describe returns the value as messages show it.
func (v value) describe() string {
	switch {
	case v.isNull():
		return "an empty value"
	case v.node.Kind == yaml.MappingNode:
		return "a mapping"
	case v.node.Kind == yaml.SequenceNode:
		return "a list"
	case v.node.ShortTag() == "!!str":
		return "the text " + strconv.Quote(hideSecrets(v.node.Value))
	}
	return hideSecrets(v.node.Value)
}
