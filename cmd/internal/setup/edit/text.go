// Package edit changes texts that people write, such as the configuration of a
// program, and leaves every other byte as it is: comments, order and spacing.
package edit

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/diff"
)

// PositionError says what in a file cannot be used, and where.
type PositionError struct {
	Path   string
	Line   int // from 1
	Column int // characters, from 1; 0 when it is not known
	Text   string
}

// Error returns the message in the form that compilers use: path:line:column: text.
func (e *PositionError) Error() string {
	if e.Column == 0 {
		return fmt.Sprintf("%s:%d: %s", e.Path, e.Line, e.Text)
	}
	return fmt.Sprintf("%s:%d:%d: %s", e.Path, e.Line, e.Column, e.Text)
}

// Cut is a replacement in a text: the bytes from Start to End become Put.
type Cut struct {
	Start, End int
	Put        string
}

// Apply returns text with the cuts made. They must not overlap.
func Apply(text []byte, cuts ...Cut) []byte {
	slices.SortStableFunc(cuts, func(a, b Cut) int { return a.Start - b.Start })
	var out []byte
	at := 0
	for _, c := range cuts {
		out = append(append(out, text[at:c.Start]...), c.Put...)
		at = c.End
	}
	return append(out, text[at:]...)
}

// Newline returns the line ending that a text uses.
func Newline(text []byte) string {
	if at := bytes.IndexByte(text, '\n'); at > 0 && text[at-1] == '\r' {
		return "\r\n"
	}
	return "\n"
}

// Lines splits a text after each newline.
func Lines(text []byte) []string { return slices.Collect(strings.Lines(string(text))) }

// Diff returns a unified diff of two texts, or "" if they are equal.
func Diff(from, to string, before, after []byte) string {
	_, out, _ := bytes.Cut(diff.Diff(from, before, to, after), []byte{'\n'}) // its first line repeats the names
	return strings.ReplaceAll(string(out), "\r\n", "\n")
}
