package payload

import (
	"bytes"
	"sort"

	"github.com/go-json-experiment/json/jsontext"
)

// member holds the offsets of an object's field in canonical text: text[name:value] is the quoted
// name with its colon, and text[value:end] is the value.
type member struct{ name, value, end int }

// repeatingObject is an object that repeats a name. Members has each name once, at the position of
// its first occurrence and with the value of its last.
type repeatingObject struct {
	start, end int
	members    []member
}

// frame is an object or array that is being read.
type frame struct {
	start   int
	index   map[string]int // index in members by name; nil for an array
	members []member
	open    int  // the index of the member whose value comes next
	repeats bool // a name has occurred twice
}

// dropRepeatedNames rewrites canonical text so that no object repeats a name. Each name keeps its
// first position and its last value, at every depth (PUB-1). The text must be valid, and no deeper
// than Canonical allows.
func dropRepeatedNames(text []byte) []byte {
	r := rewriter{text: text, objects: findRepeatingObjects(text)}
	return r.appendSpan(make([]byte, 0, len(text)), 0, len(text))
}

// findRepeatingObjects returns the objects of text that repeat a name, ordered by start.
func findRepeatingObjects(text []byte) []repeatingObject {
	var found []repeatingObject
	var stack []frame
	d := jsontext.NewDecoder(bytes.NewBuffer(text), jsontext.AllowDuplicateNames(true))
	for {
		start := int(d.InputOffset())
		token, err := d.ReadToken()
		if err != nil { // the text is valid, so this is its end
			sort.Slice(found, func(i, j int) bool { return found[i].start < found[j].start })
			return found
		}
		end := int(d.InputOffset())

		switch kind := token.Kind(); {
		case kind == '{':
			stack = append(stack, frame{start: end - 1, index: map[string]int{}})
			continue
		case kind == '[':
			stack = append(stack, frame{start: end - 1})
			continue
		case kind == '}' || kind == ']':
			top := stack[len(stack)-1]
			stack = stack[:len(stack)-1]
			if top.repeats {
				found = append(found, repeatingObject{top.start, end, top.members})
			}
		case kind == '"' && atName(d):
			if text[start] == ',' {
				start++
			}
			stack[len(stack)-1].addName(token.String(), start, end)
			continue
		}

		if len(stack) > 0 {
			stack[len(stack)-1].endValue(end)
		}
	}
}

// atName reports whether the last string that d has read is the name of a field.
func atName(d *jsontext.Decoder) bool {
	kind, count := d.StackIndex(d.StackDepth())
	return kind == '{' && count%2 == 1
}

// addName records a name at text[start:end]. Its value starts after the colon.
func (f *frame) addName(name string, start, end int) {
	at, seen := f.index[name]
	if !seen {
		at = len(f.members)
		f.index[name] = at
		f.members = append(f.members, member{})
	}
	f.repeats = f.repeats || seen
	// Equal names have the same bytes in canonical text, so the later one can replace
	// the first.
	f.members[at].name, f.members[at].value = start, end+1
	f.open = at
}

// endValue records the end of the open member's value.
func (f *frame) endValue(end int) {
	if f.index != nil {
		f.members[f.open].end = end
	}
}

// rewriter copies canonical text and replaces the objects that repeat a name.
type rewriter struct {
	text    []byte
	objects []repeatingObject // ordered by start
}

// appendSpan appends text[from:to], rewritten, to dst. Recursion is as deep as
// the text is nested.
func (r *rewriter) appendSpan(dst []byte, from, to int) []byte {
	next := sort.Search(len(r.objects), func(i int) bool { return r.objects[i].start >= from })
	for next < len(r.objects) && r.objects[next].start < to {
		o := r.objects[next]
		dst = append(dst, r.text[from:o.start+1]...)
		for i, m := range o.members {
			if i > 0 {
				dst = append(dst, ',')
			}
			dst = append(dst, r.text[m.name:m.value]...)
			dst = r.appendSpan(dst, m.value, m.end)
		}
		dst = append(dst, '}')

		from = o.end
		for next < len(r.objects) && r.objects[next].start < from {
			next++ // it is inside o, and was already written or dropped
		}
	}
	return append(dst, r.text[from:to]...)
}
