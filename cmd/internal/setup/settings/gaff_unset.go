package settings

import (
	"bytes"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
)

func (gaffHandlers) unset(text, base []byte) ([]byte, error) {
	d, err := parseHandlers(text)
	if err == nil {
		d, err = d.withoutOurs()
	}
	if err != nil {
		return nil, err
	}

	after := d.Text
	original, err := parseHandlers(base)
	keyWasAdded := err != nil || original.key == nil
	if keyWasAdded && d.list != nil && len(d.list.Content) == 0 {
		after = d.withoutKey()
	}

	if all := edit.Lines(base); len(all) > 0 && !bytes.HasSuffix(base, []byte{'\n'}) {
		last, end := all[len(all)-1], edit.Newline(base) // add has appended this line ending
		if now := edit.Lines(after); len(now) > 0 && now[len(now)-1] == last+end {
			after = bytes.TrimSuffix(after, []byte(end))
		}
	}

	if base == nil && len(bytes.TrimSpace(bytes.TrimPrefix(after, []byte("\ufeff")))) == 0 {
		return nil, nil
	}
	if !sameExceptOurs(text, after) {
		return nil, errCannotEdit
	}
	return after, nil
}

// withoutOurs removes all handlers of tundish.
func (d handlersText) withoutOurs() (handlersText, error) {
	for found := d.ourHandlers(); len(found) > 0; found = d.ourHandlers() {
		next, err := d.without(found[0])
		if err != nil || len(next.ourHandlers()) >= len(found) {
			return d, errCannotEdit
		}
		d = next
	}
	return d, nil
}

// without removes one handler of tundish.
func (d handlersText) without(h handler) (handlersText, error) {
	start, end := d.span(h)
	if end < 0 {
		return d, errCannotEdit
	}
	if rest := d.Text[end:]; d.inBrackets() {
		if after := bytes.TrimPrefix(rest, []byte{','}); len(after) < len(rest) {
			end = len(d.Text) - len(bytes.TrimPrefix(after, []byte{' '}))
		} else if h.index > 0 {
			start = bytes.LastIndexByte(d.Text[:start], ',')
		}
	}
	return parseHandlers(edit.Apply(d.Text, edit.Cut{Start: start, End: end}))
}

// withoutKey returns the text without the key "handlers", whose list must be empty.
func (d handlersText) withoutKey() []byte {
	start, end := d.Line(d.key.Line), d.Line(d.key.Line+1)
	if edit.IsFlow(d.Root) {
		start, end = d.Start(d.key), d.End(d.list)
		if end >= 0 && bytes.HasPrefix(d.Text[end:], []byte(", ")) {
			end += 2
		}
	} else if line := string(d.Text[start:end]); !strings.HasPrefix(strings.TrimSpace(line), "handlers:") || strings.Contains(line, "#") {
		return d.Text
	}
	if end < 0 {
		return d.Text
	}
	return edit.Apply(d.Text, edit.Cut{Start: start, End: end})
}
