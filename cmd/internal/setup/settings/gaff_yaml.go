package settings

import (
	"errors"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/tundish-go/tundish/cmd/internal/host"
	"github.com/tundish-go/tundish/cmd/internal/setup/edit"
)

// gaffHandlers is the editor of gaff's handlers.yml. It edits lines and brackets, then parses the result to
// verify that only the handlers of tundish have changed.
type gaffHandlers struct{}

var errCannotEdit = errors.New("the file cannot be edited without breaking it, so nothing was changed; edit it by hand")

// handlersText is a parsed handlers.yml.
type handlersText struct {
	edit.YAML
	key, list *yaml.Node // handlers, and its value; nil without it
}

func parseHandlers(text []byte) (d handlersText, err error) {
	d.YAML, err = edit.ParseYAML(text)
	d.key, d.list = edit.Pair(d.Root, "handlers")
	isList := d.list == nil || d.list.Kind == yaml.SequenceNode || edit.IsNothing(d.list)
	if err == nil && !isList {
		err = edit.YAMLErrorAt(d.list, "handlers is not a list")
	}
	return d, err
}

// handler is one handler of tundish in handlers.yml.
type handler struct {
	index         int
	node, command *yaml.Node
	words         []string
	events        []string // at which gaff runs it
	getsName      bool     // gaff gives it the variable NameVariable
}

// mixesStop reports whether the handler is registered both for stop and for other events.
func (h handler) mixesStop() bool { return len(h.events) > 1 && slices.Contains(h.events, gaffStop) }

func (d handlersText) ourHandlers() []handler {
	if d.list == nil {
		return nil
	}
	var found []handler
	for i, n := range d.list.Content {
		_, command := edit.Pair(n, "command")
		if words := yamlStrings(command); isHookCommand(words, "gaff") {
			_, events := edit.Pair(n, "events")
			_, variables := edit.Pair(n, "env_passthrough")
			named := slices.Contains(yamlStrings(variables), host.NameVariable)
			found = append(found, handler{index: i, node: n, command: command, words: words, events: yamlStrings(events), getsName: named})
		}
	}
	return found
}

// yamlStrings returns the elements of a list, or nil for any other value.
func yamlStrings(list *yaml.Node) []string {
	if list == nil || list.Kind != yaml.SequenceNode {
		return nil
	}
	texts := make([]string, len(list.Content))
	for i, n := range list.Content {
		texts[i] = n.Value
	}
	return texts
}

func (gaffHandlers) find(text []byte) ([]hook, error) {
	d, err := parseHandlers(text)
	if err != nil {
		return nil, err
	}
	var found []hook
	for _, h := range d.ourHandlers() {
		for _, event := range h.events {
			installed := hook{event: event, words: h.words, line: h.node.Line, entryIndex: h.index}
			if _, limit := edit.Pair(h.node, "timeout_ms"); limit != nil {
				installed.timeout = limit.Value
			}
			found = append(found, installed)
		}
	}
	return found, nil
}

// gaffPassName is the line of a handler that makes gaff pass on the variable with the agent's name.
// gaff passes on only those of the user's variables that env_passthrough lists.
const gaffPassName = "env_passthrough: [" + host.NameVariable + "]"

// gaffHandlerLines returns the lines of YAML that define a new handler in gaff's configuration.
func gaffHandlerLines(name string, events, words []string) []string {
	return []string{
		"name: " + name,
		"events: " + quotedList(events),
		"every: {tool_calls: 1, prompts: 1}", // a prompt alone is not a tool call
		gaffPassName,
		"command: " + quotedList(words),
		"timeout_ms: 400",
		"max_bytes: 3000",
	}
}

// nameSuffix returns "-stop" for the handler of the stop event and "" for the other handler, so
// that their names differ.
func nameSuffix(events []string) string {
	if slices.Equal(events, []string{gaffStop}) {
		return "-" + gaffStop
	}
	return ""
}

// freeName returns an unused name for the handler of these events.
func (d handlersText) freeName(events []string) string {
	taken := func(name string) bool {
		return d.list != nil && slices.ContainsFunc(d.list.Content, func(n *yaml.Node) bool {
			_, is := edit.Pair(n, "name")
			return is != nil && is.Value == name
		})
	}
	suffix := nameSuffix(events)
	name := "tundish" + suffix
	for n := 1; taken(name); n++ {
		name = "tundish-mail" + suffix
		if n > 1 {
			name += "-" + strconv.Itoa(n)
		}
	}
	return name
}

// format returns a handler's text in the style of the list: an object in braces, or indented lines.
func (d handlersText) format(entry []string) string {
	if d.inBrackets() {
		return "{" + strings.Join(entry, ", ") + "}"
	}
	indent, nl := "  ", edit.Newline(d.Text)
	if d.list != nil && len(d.list.Content) > 0 {
		indent = strings.Repeat(" ", d.list.Column-1)
	}
	return indent + "- " + strings.Join(entry, nl+indent+"  ") + nl
}

// inBrackets reports whether the list of handlers is written in YAML's flow style, with brackets.
// If there is no list yet, it reports the style of the root mapping.
func (d handlersText) inBrackets() bool {
	if d.list != nil {
		return edit.IsFlow(d.list)
	}
	return d.Root != nil && edit.IsFlow(d.Root)
}

// span returns the start and the end of a handler in the text. The end is negative if it
// cannot be found.
func (d handlersText) span(h handler) (start, end int) {
	if d.inBrackets() {
		return d.Start(h.node), d.End(h.node)
	}
	return d.Line(h.node.Line), d.Line(edit.LastLine(h.node) + 1)
}

// sameExceptOurs reports whether two texts have the same values, apart from the handlers of tundish.
func sameExceptOurs(a, b []byte) bool {
	rest := func(text []byte) (all map[string]any, err error) {
		d, err := parseHandlers(text)
		if err != nil || d.Root == nil {
			return nil, err
		}
		for _, h := range slices.Backward(d.ourHandlers()) {
			d.list.Content = slices.Delete(d.list.Content, h.index, h.index+1)
		}
		err = d.Root.Decode(&all)
		if list, ok := all["handlers"].([]any); all["handlers"] == nil || ok && len(list) == 0 {
			delete(all, "handlers")
		}
		return all, err
	}
	restOfA, err := rest(a)
	restOfB, errOfB := rest(b)
	return errors.Join(err, errOfB) == nil && (len(restOfA)+len(restOfB) == 0 || reflect.DeepEqual(restOfA, restOfB))
}
