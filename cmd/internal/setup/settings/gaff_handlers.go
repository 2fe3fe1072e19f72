package settings

import (
	"bytes"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
)

func (gaffHandlers) set(text []byte, options Options) ([]byte, error) {
	words := options.Command
	d, err := parseHandlers(text)
	if err != nil {
		return nil, err
	}
	if handlersComplete(d.ourHandlers(), words) {
		return text, nil
	}

	after := d.withCommands(words)
	if !isSoundEdit(text, after, words) {
		if d, err = d.withoutOurs(); err != nil {
			return nil, err
		}
		if after = d.add(words); !isSoundEdit(text, after, words) {
			return nil, errCannotEdit
		}
	}
	return after, nil
}

// handlersComplete reports whether the handlers are as init leaves them. All of them must run the
// command words and receive the agent's name, each event must have exactly one handler, and the
// handler for stop must have no other event.
func handlersComplete(found []handler, words []string) bool {
	var events []string
	for _, h := range found {
		if !slices.Equal(h.words, words) || h.mixesStop() || !h.getsName {
			return false
		}
		events = append(events, h.events...)
	}
	return !slices.ContainsFunc(gaffEvents(), func(event string) bool {
		at := slices.Index(events, event)
		return at < 0 || slices.Contains(events[at+1:], event)
	})
}

// isSoundEdit reports whether an edit has produced complete handlers for words, and has left everything
// else as it was.
func isSoundEdit(before, after []byte, words []string) bool {
	d, err := parseHandlers(after)
	return err == nil && handlersComplete(d.ourHandlers(), words) && sameExceptOurs(before, after)
}

// withCommands returns the text with new commands in the existing handlers of tundish. It returns nil if a
// command is not written as a list in brackets.
func (d handlersText) withCommands(words []string) []byte {
	var cuts []edit.Cut
	for _, h := range d.ourHandlers() {
		if !edit.IsFlow(h.command) {
			return nil
		}
		cuts = append(cuts, edit.Cut{Start: d.Start(h.command), End: d.End(h.command), Put: quotedList(words)})
	}
	return edit.Apply(d.Text, cuts...)
}

// add returns the text with two new handlers. They go before the others, so that no comment is separated
// from its handler. Stop needs its own handler; see checkGaffStopHandler.
func (d handlersText) add(words []string) []byte {
	var entries []string
	for _, events := range [][]string{gaffWorkEvents(), {gaffStop}} {
		entries = append(entries, d.format(gaffHandlerLines(d.freeName(events), events, words)))
	}

	if d.inBrackets() {
		in, put := d.list, strings.Join(entries, ", ")
		if in == nil {
			in, put = d.Root, "handlers: ["+put+"]"
		}
		if len(in.Content) > 0 {
			put += ", "
		}
		at := d.Start(in) + 1
		return edit.Apply(d.Text, edit.Cut{Start: at, End: at, Put: put})
	}

	nl, put := edit.Newline(d.Text), strings.Join(entries, "")
	if len(d.Text) > 0 && !bytes.HasSuffix(d.Text, []byte{'\n'}) {
		d.Text = append(bytes.Clone(d.Text), nl...)
	}
	at := len(d.Text)
	if d.list == nil {
		put = "handlers:" + nl + put
	} else {
		at = d.Line(d.key.Line + 1)
	}
	return edit.Apply(d.Text, edit.Cut{Start: at, End: at, Put: put})
}

func (gaffHandlers) loses(before, after []byte) bool {
	d, err := parseHandlers(before)
	next, afterErr := parseHandlers(after)
	if errors.Join(err, afterErr) != nil {
		return true // cannot happen, since both texts were parsed before
	}
	stay := next.ourHandlers()
	renewed := len(stay) > 0 && (bytes.Equal(after, before) || bytes.Equal(after, d.withCommands(stay[0].words)))
	return slices.ContainsFunc(d.ourHandlers(), func(h handler) bool {
		if renewed { // only their commands were replaced
			return !slices.Equal(h.words, stay[0].words) && !gaffCommands().isUnedited(h.words)
		}
		return !d.isUnedited(h)
	})
}

// isUnedited reports whether a handler is byte for byte as init writes it. The first release wrote it
// without gaffPassName.
func (d handlersText) isUnedited(h handler) bool {
	known := slices.Equal(h.events, gaffWorkEvents()) || slices.Equal(h.events, []string{gaffStop})
	_, name := edit.Pair(h.node, "name")
	if !known || name == nil || !gaffCommands().isUnedited(h.words) {
		return false
	}
	if !regexp.MustCompile(`^tundish(-mail)?` + nameSuffix(h.events) + `(-\d+)?$`).MatchString(name.Value) {
		return false
	}
	start, end := d.span(h)
	members := slices.DeleteFunc(gaffHandlerLines(name.Value, h.events, h.words), func(member string) bool { return member == gaffPassName && !h.getsName })
	want := d.format(members)
	return end >= 0 && strings.TrimRight(string(d.Text[start:end]), "\r\n") == strings.TrimRight(want, "\r\n")
}
