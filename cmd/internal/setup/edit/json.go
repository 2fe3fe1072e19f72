package edit

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/tailscale/hujson"
)

// Value is a value of a JSON text with the space and the comments around it.
type Value = hujson.Value

// JSON is a parsed JSON text that may have comments and trailing commas. Whatever is not edited keeps its
// bytes.
type JSON struct {
	Root  *Value // nil when there is nothing but space and comments
	blank []byte // the whole text, while Root is nil
	mark  string // a byte order mark, or nothing
}

// maxBrackets bounds how deep values may nest, since each level takes some stack.
const maxBrackets = 30_000

const byteOrderMark = "\ufeff"

// ParseJSON reads text. An error is a *PositionError without a path.
func ParseJSON(text []byte) (*JSON, error) {
	d := &JSON{}
	if rest, marked := bytes.CutPrefix(text, []byte(byteOrderMark)); marked {
		d.mark, text = byteOrderMark, rest
	}
	if bytes.Count(text, []byte{'{'})+bytes.Count(text, []byte{'['}) > maxBrackets {
		return nil, errorAt(text, 0, fmt.Sprintf("there are more than %d opening brackets", maxBrackets))
	}

	text = append(bytes.Clone(text), '\n') // a comment may end the file
	if hujson.Extra(text).IsValid() {
		d.blank = text
		return d, nil
	}

	root, err := hujson.Parse(text)
	if err != nil {
		var line, column int
		if _, unread := fmt.Sscanf(err.Error(), "hujson: line %d, column %d:", &line, &column); unread != nil {
			return nil, err
		}
		at, what := len(strings.Join(Lines(text)[:line-1], ""))+column-1, errors.Unwrap(err).Error()
		if errors.Is(err, io.ErrUnexpectedEOF) {
			at, what = len(text)-1, "the file ends too early"
		}
		return nil, errorAt(text, at, what)
	}

	d.Root = &root
	return d, nil
}

// errorAt returns a *PositionError for an offset in text.
func errorAt(text []byte, at int, what string) error {
	start := bytes.LastIndexByte(text[:at], '\n') + 1
	return &PositionError{Line: bytes.Count(text[:at], []byte{'\n'}) + 1, Column: utf8.RuneCount(text[start:at]) + 1, Text: what}
}

// CheckUniqueNames returns an error if any object has the same name twice.
func (d *JSON) CheckUniqueNames() error {
	if d.Root == nil {
		return nil
	}
	for v := range d.Root.All() {
		seen := map[string]bool{}
		for _, it := range Items(v) {
			if IsObject(v) && seen[it.Name()] {
				return d.ErrorAt(it.first, fmt.Sprintf("the name %q is there twice", it.Name()))
			}
			seen[it.Name()] = true
		}
	}
	return nil
}

// Text returns the text with all edits so far.
func (d *JSON) Text() []byte {
	return append([]byte(d.mark), bytes.TrimSuffix(d.pack(), []byte{'\n'})...)
}

func (d *JSON) pack() []byte {
	if d.Root == nil {
		return d.blank
	}
	return d.Root.Pack()
}

// Line returns the line on which a value begins, counted from 1.
func (d *JSON) Line(v *Value) int { return 1 + bytes.Count(d.pack()[:v.StartOffset], []byte{'\n'}) }

// ErrorAt returns a *PositionError for a value that cannot be used.
func (d *JSON) ErrorAt(v *Value, what string) error { return errorAt(d.pack(), v.StartOffset, what) }

// Item is a member of an object or an element of an array.
type Item struct {
	Value *Value
	first *Value // the name of a member, or the element
}

// Name returns the name of a member.
func (it Item) Name() string { return Scalar(it.first) }

// Items returns the members of an object, or the elements of an array. For any other value it returns nil.
func Items(c *Value) []Item {
	var items []Item
	switch is := kindOf(c).(type) {
	case *hujson.Object:
		for i := range is.Members {
			items = append(items, Item{&is.Members[i].Value, &is.Members[i].Name})
		}
	case *hujson.Array:
		for i := range is.Elements {
			items = append(items, Item{&is.Elements[i], &is.Elements[i]})
		}
	}
	return items
}

func kindOf(v *Value) hujson.ValueTrimmed {
	if v == nil {
		return nil
	}
	return v.Value
}

// TrailingSpace returns the space and the comments before the closing bracket of v. It returns nil if v is
// neither an object nor an array.
func TrailingSpace(v *Value) *hujson.Extra {
	switch is := kindOf(v).(type) {
	case *hujson.Object:
		return &is.AfterExtra
	case *hujson.Array:
		return &is.AfterExtra
	}
	return nil
}

// IsObject reports whether v is an object.
func IsObject(v *Value) bool { _, is := kindOf(v).(*hujson.Object); return is }

// IsArray reports whether v is an array.
func IsArray(v *Value) bool { _, is := kindOf(v).(*hujson.Array); return is }

// Member returns the value of a member. It returns nil if there is no such member, or if v is not an
// object.
func Member(v *Value, name string) *Value {
	if i := Index(v, name); i >= 0 {
		return Items(v)[i].Value
	}
	return nil
}

// Index returns the index of a member in an object, or -1. Of two members with the same name, the last
// counts, as in JavaScript.
func Index(v *Value, name string) int {
	if object, ok := kindOf(v).(*hujson.Object); ok {
		for i := len(object.Members) - 1; i >= 0; i-- {
			if Scalar(&object.Members[i].Name) == name {
				return i
			}
		}
	}
	return -1
}

// At follows a path of names from v. It returns nil if one is missing.
func At(v *Value, path ...string) *Value {
	for _, name := range path {
		v = Member(v, name)
	}
	return v
}

// Scalar returns the content of a string, or the literal of a number, a boolean or null. For any other
// value it returns "".
func Scalar(v *Value) string {
	if literal, ok := kindOf(v).(hujson.Literal); ok {
		return literal.String()
	}
	return ""
}

// Raw returns a value as it is written, or "" for nil.
func Raw(v *Value) string {
	if v == nil {
		return ""
	}
	return Value{Value: v.Value}.String()
}
