package jq

import (
	"strings"
	"unicode"

	"github.com/itchyny/gojq"
)

// InputFields returns the fields of its input that the expression may read by name. The command line uses it to
// supply large fields only on demand (VIEW-2.2). It leaves out the names that certainly belong to another value, such
// as b in .a.b and .a as $a | $a.b, or key in to_entries[] | .key.
func (p *program) InputFields() map[string]bool {
	t := inputTracer{fields: map[string]bool{}, names: map[string]origin{}}
	if q := parseKnown(p.text); q != nil {
		t.trace(q, wholeInput)
		return t.fields
	}

	// With syntax of a later gojq, any word may be a field.
	isSeparator := func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	for word := range strings.FieldsFuncSeq(p.text, isSeparator) {
		t.fields[word] = true
	}
	return t.fields
}

// origin says how much of the expression's input a value may be. Each origin includes the lower ones.
type origin uint8

const (
	otherValue   origin = iota // a constant, or a part or conversion of the input
	wholeInput                 // the input itself
	wrappedInput               // an array or object that has the input at some depth
)

// ofPart returns the origin of a field or an element.
func (o origin) ofPart() origin {
	if o == wrappedInput {
		return wrappedInput
	}
	return otherValue
}

// ofWrapper returns the origin of an array or object that holds the value.
func (o origin) ofWrapper() origin {
	if o == otherValue {
		return otherValue
	}
	return wrappedInput
}

// inputTracer follows the input through an expression. Its methods take the origin of the dot, and return that of
// the outputs.
type inputTracer struct {
	fields map[string]bool   // those read from the input so far
	names  map[string]origin // of variables and defined functions; scopes are ignored, so the highest counts
}

// trace follows the outermost queries and patterns in a part of the syntax tree.
func (t inputTracer) trace(tree any, dot origin) (out origin) {
	walk(tree, func(node any) bool {
		switch node := node.(type) {
		case *gojq.Query:
			out = max(out, t.traceQuery(node, dot))
			return false
		case *gojq.Pattern: // of reduce or foreach, which follows its source
			t.bind(node, out)
			return false
		}
		return true
	}, nil)
	return out
}

func (t inputTracer) traceQuery(q *gojq.Query, dot origin) origin {
	for _, definition := range q.FuncDefs {
		for _, parameter := range definition.Args {
			t.names[parameter] = dot
		}
		t.names[definition.Name] = t.trace(definition.Body, dot)
	}

	if q.Term != nil {
		return t.traceSuffixes(q.Term, t.traceTerm(q.Term, dot), dot)
	}

	left := t.trace(q.Left, dot)
	switch {
	case len(q.Patterns) > 0:
		for _, pattern := range q.Patterns {
			t.bind(pattern, left)
		}
		return t.trace(q.Right, dot)
	case q.Op == gojq.OpPipe:
		return t.trace(q.Right, left)
	case q.Op == gojq.OpModify:
		return max(dot, t.trace(q.Right, left))
	case gojq.OpAssign <= q.Op && q.Op <= gojq.OpUpdateAlt:
		return max(dot, t.trace(q.Right, dot).ofWrapper())
	}
	return max(left, t.trace(q.Right, dot))
}

func (t inputTracer) traceTerm(term *gojq.Term, dot origin) origin {
	switch {
	case term.Index != nil:
		return t.traceIndex(term.Index, dot, dot)
	case term.Query != nil:
		return t.trace(term.Query, dot)
	case term.Func != nil:
		return t.traceCall(term.Func, dot)
	case term.Array != nil:
		return t.trace(term.Array, dot).ofWrapper()
	case term.Object != nil:
		return t.traceObject(term.Object, dot)
	}

	inner := *term
	inner.SuffixList = nil
	out := t.trace(&inner, dot)
	mayYieldDot := term.Type == gojq.TermTypeIdentity || term.Type == gojq.TermTypeRecurse || term.If != nil && term.If.Else == nil
	if mayYieldDot {
		return max(out, dot)
	}
	return out
}

func (t inputTracer) traceSuffixes(term *gojq.Term, value, dot origin) origin {
	for _, suffix := range term.SuffixList {
		if suffix.Index != nil || suffix.Iter {
			value = t.traceIndex(suffix.Index, value, dot)
		}
	}
	return value
}

func (t inputTracer) traceIndex(index *gojq.Index, value, dot origin) origin {
	name, _ := fieldNameOf(index)
	t.trace(index, dot)
	return t.read(name, value)
}

func (t inputTracer) traceCall(call *gojq.Func, dot origin) origin {
	switch {
	case strings.HasPrefix(call.Name, "$"):
		return t.names[call.Name]
	case call.Name == "to_entries", call.Name == "fromjson":
		return dot.ofPart()
	case call.Name == "with_entries":
		return max(dot, t.trace(call.Args, dot.ofPart()))
	case call.Name == "has" && len(call.Args) == 1:
		name, _ := literalString(call.Args[0])
		t.read(name, dot)
	}
	return max(dot, t.names[call.Name], t.trace(call.Args, dot))
}

func (t inputTracer) traceObject(object *gojq.Object, dot origin) origin {
	held := t.trace(object, dot)
	for _, pair := range object.KeyVals {
		switch {
		case pair.Val != nil:
		case strings.HasPrefix(pair.Key, "$"): // {$name}
			held = max(held, t.names[pair.Key])
		default: // {name}
			held = max(held, t.read(keyName(pair.Key, pair.KeyString), dot))
		}
	}
	return held.ofWrapper()
}

// bind gives the variables of a pattern their parts of a value.
func (t inputTracer) bind(pattern *gojq.Pattern, value origin) {
	t.names[pattern.Name] = max(t.names[pattern.Name], value)
	for _, element := range pattern.Array {
		t.bind(element, value.ofPart())
	}
	for _, pair := range pattern.Object {
		name, isVariable := strings.CutPrefix(keyName(pair.Key, pair.KeyString), "$")
		part := t.read(name, value)
		if isVariable {
			t.bind(&gojq.Pattern{Name: pair.Key}, part)
		}
		if pair.Val != nil {
			t.bind(pair.Val, part)
		}
	}
}

// read records that a field of a value is read. Its name is empty unless it is a constant.
func (t inputTracer) read(name string, value origin) origin {
	if name != "" && value != otherValue {
		t.fields[name] = true
	}
	return value.ofPart()
}

func keyName(bare string, quoted *gojq.String) string {
	if quoted != nil {
		return quoted.Str
	}
	return bare
}
