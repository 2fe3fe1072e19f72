package edit

import (
	"bytes"
	"errors"
	"io"
	"regexp"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// YAML is a parsed YAML text. Its methods turn the positions of nodes into offsets.
type YAML struct {
	Text []byte
	Root *yaml.Node // a mapping; nil when the text holds nothing
}

// ParseYAML reads text. An error is a *PositionError without a path.
func ParseYAML(text []byte) (YAML, error) {
	d := YAML{Text: text}
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	var doc, second yaml.Node
	err := decoder.Decode(&doc)
	if errors.Is(err, io.EOF) {
		return d, nil
	}

	if err == nil {
		err = decoder.Decode(&second)
	}
	switch {
	case err == nil:
		return d, &PositionError{Line: second.Line, Text: "there is a second document"}
	case !errors.Is(err, io.EOF):
		line := 1 // the library has no column
		if found := regexp.MustCompile(`line (\d+)`).FindStringSubmatch(err.Error()); found != nil {
			line, _ = strconv.Atoi(found[1])
		}
		return d, &PositionError{Line: line, Text: strings.TrimPrefix(err.Error(), "yaml: ")}
	case IsNothing(doc.Content[0]):
		return d, nil
	case doc.Content[0].Kind != yaml.MappingNode:
		return d, YAMLErrorAt(doc.Content[0], "the file is not a mapping")
	}

	d.Root = doc.Content[0]
	return d, nil
}

// YAMLErrorAt returns a *PositionError for a value that cannot be used.
func YAMLErrorAt(n *yaml.Node, what string) error {
	return &PositionError{Line: n.Line, Column: n.Column, Text: what}
}

// IsNothing reports whether a value was left out, as in "key:".
func IsNothing(n *yaml.Node) bool {
	return n.Kind == yaml.ScalarNode && n.Tag == "!!null" && n.Value == ""
}

// IsFlow reports whether a value is written in brackets.
func IsFlow(n *yaml.Node) bool { return n.Style&yaml.FlowStyle != 0 }

// Pair returns a key of a mapping and its value. Both are nil if the key is missing.
func Pair(n *yaml.Node, name string) (key, value *yaml.Node) {
	if n != nil && n.Kind == yaml.MappingNode {
		for i := 0; i+1 < len(n.Content); i += 2 {
			if n.Content[i].Value == name {
				return n.Content[i], n.Content[i+1]
			}
		}
	}
	return nil, nil
}

// Line returns the offset at which a line begins, counted from 1. Past the last line, it returns the length
// of the text.
func (d YAML) Line(line int) int {
	all := Lines(d.Text)
	return len(strings.Join(all[:min(line-1, len(all))], ""))
}

// Start returns the offset at which a value begins.
func (d YAML) Start(n *yaml.Node) int {
	at, column := d.Line(n.Line), n.Column // in characters
	for i := range string(d.Text[at:]) {
		if column--; column == 0 {
			return at + i
		}
	}
	return at
}

// End returns the offset after the closing bracket of a value in brackets, or -1 if there is none.
func (d YAML) End(n *yaml.Node) int {
	depth := 0
	for i := d.Start(n); i < len(d.Text); i++ {
		switch c := d.Text[i]; c {
		case '[', '{':
			depth++
		case ']', '}':
			if depth--; depth == 0 {
				return i + 1
			}
		case '"', '\'':
			for i++; i < len(d.Text) && d.Text[i] != c; i++ {
				if c == '"' && d.Text[i] == '\\' {
					i++
				}
			}
		}
	}
	return -1
}

// LastLine returns the last line of a value. It assumes that no scalar spans several lines.
func LastLine(n *yaml.Node) int {
	last := n.Line
	for _, inner := range n.Content {
		last = max(last, LastLine(inner))
	}
	return last
}
