package edit

import (
	"bytes"
	"encoding/json"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"
	"github.com/pelletier/go-toml/v2/unstable"

	"github.com/tundish-go/tundish/domain"
)

// tomlText is a parsed TOML text, with the offsets of its parts.
type tomlText struct {
	text   []byte
	begin  int // after a byte order mark
	values map[string]any
	parts  []tomlPart
}

// tomlPart is the header of a table, a key with its value, or a string in a list.
type tomlPart struct {
	kind       unstable.Kind // Table for a header, else that of the value
	key        []string      // from the root
	scope      int           // how many leading names of key come from the enclosing table
	element    string
	inline     bool // it is between brackets or braces
	start, end int
	inside     int // after the bracket or brace that opens its value
}

func parseTOML(text []byte) (*tomlText, error) {
	body := bytes.TrimPrefix(text, []byte(byteOrderMark))
	d := &tomlText{text: text, begin: len(text) - len(body)}
	if err := toml.Unmarshal(body, &d.values); err != nil {
		if wrong, ok := errors.AsType[*toml.DecodeError](err); ok {
			line, column := wrong.Position()
			return nil, &PositionError{Line: line, Column: column, Text: wrong.Error()}
		}
		return nil, err
	}

	var parser unstable.Parser
	var table []string
	for parser.Reset(body); parser.NextExpression(); {
		node := parser.Expression()
		if node.Kind == unstable.KeyValue {
			d.recordPair(node, table, false)
			continue
		}
		key, start, end := d.key(node)
		start, end = bytes.LastIndexByte(text[:start], '['), end+bytes.IndexByte(text[end:], ']')+1
		table, d.parts = key, append(d.parts, tomlPart{kind: node.Kind, key: key, scope: len(key), start: start, end: end})
	}
	return d, parser.Error()
}

func (d *tomlText) span(node *unstable.Node) (start, end int) {
	return d.begin + int(node.Raw.Offset), d.begin + int(node.Raw.Offset+node.Raw.Length)
}

func (d *tomlText) key(node *unstable.Node) (key []string, start, end int) {
	for it := node.Key(); it.Next(); {
		from, to := d.span(it.Node())
		if key == nil {
			start = from
		}
		key, end = append(key, string(it.Node().Data)), to
	}
	return key, start, end
}

// recordPair records a key with its value, and the keys and strings inside that value.
func (d *tomlText) recordPair(node *unstable.Node, table []string, inline bool) {
	key, _, after := d.key(node)
	part := tomlPart{kind: node.Value().Kind, key: slices.Concat(table, key), scope: len(table), inline: inline}
	part.start, part.end = d.span(node)
	part.inside = after + bytes.IndexAny(d.text[after:part.end], "[{") + 1
	d.parts = append(d.parts, part)
	for it := node.Value().Children(); it.Next(); {
		if child := it.Node(); child.Kind == unstable.KeyValue {
			d.recordPair(child, part.key, true)
		} else if child.Kind == unstable.String {
			start, end := d.span(child)
			d.parts = append(d.parts, tomlPart{key: part.key, element: string(child.Data), inline: true, start: start, end: end})
		}
	}
}

// valueAt returns the value of a key, or nil.
func (d *tomlText) valueAt(key []string) any {
	var value any = d.values
	for _, name := range key {
		table, _ := value.(map[string]any)
		value = table[name]
	}
	return value
}

func (d *tomlText) isEmpty(key []string) bool {
	value := d.jsonAt(key)
	return value == "[]" || value == "{}"
}

// jsonAt returns the value of a key as JSON, or "" if it has something that JSON cannot express, such as inf.
func (d *tomlText) jsonAt(key []string) string {
	value := d.valueAt(key)
	if _, err := json.Marshal(value); err != nil {
		return ""
	}
	return domain.JSON(value)
}

func hasKeyPrefix(key, table []string) bool {
	return len(key) >= len(table) && slices.Equal(key[:len(table)], table)
}

// AddTOML is AddJSON for TOML. Key must have at least two names. A single value does not replace one
// that the key has.
func (a *Addition) AddTOML(text []byte) ([]byte, error) {
	d, err := parseTOML(text)
	if err != nil {
		return nil, err
	}

	for a.ExistingDepth = len(a.Key); a.ExistingDepth > 0 && d.valueAt(a.Key[:a.ExistingDepth]) == nil; {
		a.ExistingDepth--
	}

	last := len(a.Key) - 1
	switch list, isList := d.valueAt(a.Key).([]any); {
	case (a.Table != nil || a.Single) && a.ExistingDepth > last, slices.Contains(list, any(a.Element)):
		return text, nil
	case a.Table != nil:
		text = d.insert(a.Key, a.Table)
	case isList:
		text = d.prepend(d.parts[slices.IndexFunc(d.parts, func(p tomlPart) bool { return hasKeyPrefix(p.key, a.Key) })], a.Value())
	default:
		if !slices.ContainsFunc(d.parts, func(p tomlPart) bool { return slices.Equal(p.key, a.Key[:last]) }) {
			a.ExistingDepth = min(a.ExistingDepth, last-1) // the table has no header yet, so one counts as ours
		}
		var value any = []string{a.Element}
		if a.Single {
			value = a.Element
		}
		text = d.insert(a.Key[:last], map[string]any{a.Key[last]: value})
	}

	if d, err = parseTOML(text); err != nil || d.valueAt(a.Key) == nil {
		return nil, errors.New("a value has the wrong type for " + strings.Join(a.Key, "."))
	}
	return text, nil
}

// prepend returns the text with items added at the start of a list or an inline table.
func (d *tomlText) prepend(into tomlPart, items ...string) []byte {
	if !d.isEmpty(into.key) {
		items = append(items, "")
	}
	return Apply(d.text, Cut{into.inside, into.inside, strings.Join(items, ", ")})
}

// insert returns the text with members added to a table. It follows the form in which that table is
// written: with a header, with dotted keys, or inline.
func (d *tomlText) insert(table []string, members map[string]any) []byte {
	pairs := func(scope int) (lines []string) {
		for _, name := range slices.Sorted(maps.Keys(members)) {
			lines = append(lines, dottedKey(append(slices.Clone(table[scope:]), name))+" = "+inlineValue(members[name]))
		}
		return lines
	}

	nl := Newline(d.text)
	for _, p := range slices.Backward(d.parts) {
		switch {
		case p.kind == unstable.InlineTable && hasKeyPrefix(table, p.key):
			return d.prepend(p, pairs(len(p.key))...)
		case !p.inline && hasKeyPrefix(p.key, table) && p.scope <= len(table):
			end := d.lineEnd(p.end)
			return Apply(d.text, Cut{end, end, nl + strings.Join(pairs(p.scope), nl)})
		}
	}

	block := "[" + dottedKey(table) + "]" + nl + strings.Join(pairs(len(table)), nl)
	if len(d.text) == d.begin {
		return append(slices.Clone(d.text), block+nl...)
	}
	end := d.beforeBreak(len(d.text))
	return Apply(d.text, Cut{end, end, nl + nl + block})
}

// inlineValue returns a string, a list of strings or a table of such values as TOML on one line.
func inlineValue(value any) string {
	table, isTable := value.(map[string]any)
	if !isTable {
		return domain.JSON(value)
	}
	var pairs []string
	for _, name := range slices.Sorted(maps.Keys(table)) {
		pairs = append(pairs, dottedKey([]string{name})+" = "+inlineValue(table[name]))
	}
	return "{ " + strings.Join(pairs, ", ") + " }"
}

// dottedKey joins the names of a key, and quotes those that need it.
func dottedKey(key []string) string {
	names := slices.Clone(key)
	for i, name := range names {
		if !regexp.MustCompile(`^[\w-]+$`).MatchString(name) {
			names[i] = domain.JSON(name)
		}
	}
	return strings.Join(names, ".")
}

func (d *tomlText) lineEnd(at int) int {
	if i := bytes.IndexAny(d.text[at:], "\r\n"); i >= 0 {
		return at + i
	}
	return len(d.text)
}

// beforeBreak steps back over a line break, if there is one.
func (d *tomlText) beforeBreak(at int) int {
	return len(bytes.TrimSuffix(bytes.TrimSuffix(d.text[:at], []byte("\n")), []byte("\r")))
}

// RemoveTOML is the reverse of AddTOML. It keeps a table that somebody has changed since.
func (a *Addition) RemoveTOML(text []byte) ([]byte, error) {
	d, err := parseTOML(text)
	if err != nil {
		return nil, err
	}

	whole := (a.Table != nil || a.Single) && d.jsonAt(a.Key) == a.Value()
	for i := len(d.parts) - 1; i >= 0; i-- { // so that the parts before it keep their places
		p := d.parts[i]
		isElement := a.Table == nil && !a.Single && p.element == a.Element
		added := hasKeyPrefix(p.key, a.Key) && (whole || isElement)
		bare := p.kind == unstable.Table && (i+1 == len(d.parts) || !hasKeyPrefix(d.parts[i+1].key, p.key))
		addedParent := hasKeyPrefix(a.Key, p.key) && len(p.key) > a.ExistingDepth
		emptied := addedParent && (bare || d.isEmpty(p.key))

		if added || emptied {
			if d, err = parseTOML(d.without(p)); err != nil {
				return nil, err
			}
		}
	}
	return d.text, nil
}

// without returns the text without a part and its comma or line break. Comments stay.
func (d *tomlText) without(p tomlPart) []byte {
	cut := Cut{Start: p.start, End: p.end}
	switch {
	case p.inline:
		if comma := regexp.MustCompile(`^\s*, ?`).Find(d.text[p.end:]); comma != nil {
			cut.End += len(comma)
		} else {
			cut.Start = len(bytes.TrimSuffix(d.text[:p.start], []byte(", ")))
		}
	case d.lineEnd(p.end) > p.end:
	case p.start == d.begin:
		cut.End += bytes.IndexByte(d.text[p.end:], '\n') + 1
	case p.kind == unstable.Table:
		cut.Start = d.beforeBreak(d.beforeBreak(p.start))
	default:
		cut.Start = d.beforeBreak(p.start)
	}
	return append([]byte{}, Apply(d.text, cut)...)
}
