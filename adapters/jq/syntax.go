package jq

import (
	"reflect"
	"slices"
	"strings"

	"github.com/itchyny/gojq"
)

// walk visits the nodes of a syntax tree, depth first. It calls enter before a node's children, and
// skips the node if enter returns false. It calls leave after the children, with the signatures of
// the expression's own functions that are in scope. Either function may be nil.
func walk(node any, enter func(node any) bool, leave func(node any, defined []string)) {
	w := walker{enter: enter, leave: leave}
	w.visit(reflect.ValueOf(node))
}

// walker is the state of one walk.
type walker struct {
	enter   func(node any) bool
	leave   func(node any, defined []string)
	defined []string
}

// visit finds the nodes in v, even in kinds of fields that gojq does not use yet.
func (w *walker) visit(v reflect.Value) {
	if !v.IsValid() || !v.CanInterface() {
		return
	}

	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			w.visitNode(v.Interface(), v.Elem())
		}
	case reflect.Interface:
		w.visit(v.Elem())
	case reflect.Struct:
		for i := range v.NumField() {
			w.visit(v.Field(i))
		}
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			w.visit(v.Index(i))
		}
	case reflect.Map:
		for _, key := range v.MapKeys() {
			w.visit(v.MapIndex(key))
		}
	}
}

func (w *walker) visitNode(node any, fields reflect.Value) {
	if w.enter != nil && !w.enter(node) {
		return
	}
	before := w.defined
	f, isFunction := node.(*gojq.FuncDef)
	if isFunction {
		w.defined = append(w.defined, signaturesInScope(f)...)
	}

	w.visit(fields)
	if w.leave != nil {
		w.leave(node, w.defined)
	}

	if _, isQuery := node.(*gojq.Query); isQuery {
		w.defined = before
	} else if isFunction {
		w.defined = append(before, signaturesInScope(f)[0])
	}
}

// signaturesInScope returns the signatures that a definition adds for its own body: first its own,
// then those of its parameters.
func signaturesInScope(f *gojq.FuncDef) []string {
	all := []string{signature(f.Name, len(f.Args))}
	for _, arg := range f.Args {
		all = append(all, signature(strings.TrimPrefix(arg, "$"), 0))
	}
	return all
}

// stripParens returns q without the parentheses around it.
func stripParens(q *gojq.Query) *gojq.Query {
	for {
		t := bareTerm(q)
		if t == nil || t.Type != gojq.TermTypeQuery {
			return q
		}
		q = t.Query
	}
}

// soleTerm returns the term of a query that has no operator and defines no function. It returns nil
// for any other query, and for nil.
func soleTerm(q *gojq.Query) *gojq.Term {
	if q == nil || len(q.FuncDefs) > 0 {
		return nil
	}
	return q.Term
}

// bareTerm returns the term of a query that consists of one term without a suffix such as [0] or ?.
// It returns nil for any other query.
func bareTerm(q *gojq.Query) *gojq.Term {
	if t := soleTerm(q); t != nil && len(t.SuffixList) == 0 {
		return t
	}
	return nil
}

// isComparison reports whether op is one of ==, !=, >, <, >= and <=.
func isComparison(op gojq.Operator) bool { return gojq.OpEq <= op && op <= gojq.OpLe }

// pathOf returns the field names in a query such as .a["b"], appended to a copy of input. Ok is
// false if q is anything but a path of constant names.
func pathOf(q *gojq.Query, input []string) (path []string, ok bool) {
	t := soleTerm(q)
	if t == nil || t.Type != gojq.TermTypeIdentity && t.Type != gojq.TermTypeIndex {
		return nil, false
	}

	path = slices.Clone(input)
	suffixes := t.SuffixList
	if t.Index != nil {
		suffixes = append([]*gojq.Suffix{{Index: t.Index}}, suffixes...)
	}
	for _, s := range suffixes {
		name, ok := fieldNameOf(s.Index)
		if !ok {
			return nil, false
		}
		path = append(path, name)
	}
	return path, true
}

// fieldNameOf returns the name in an index such as .a or ["a"], and whether the index is such a
// constant name.
func fieldNameOf(i *gojq.Index) (string, bool) {
	switch {
	case i == nil || i.IsSlice:
		return "", false
	case i.Name != "":
		return i.Name, true
	case i.Str != nil:
		return i.Str.Str, isPlainText(i.Str)
	}
	return literalString(i.Start)
}

// isPlainText reports whether s has neither an interpolation nor a format such as @sh.
func isPlainText(s *gojq.String) bool { return s.Queries == nil && s.Format == "" }

// isCall reports whether q is nothing but a call of the function with that name and number of
// arguments.
func isCall(q *gojq.Query, name string, args int) bool {
	t := bareTerm(q)
	if t == nil || t.Type != gojq.TermTypeFunc {
		return false
	}
	return t.Func.Name == name && len(t.Func.Args) == args
}

// callsNow reports whether q calls a function that is named now. No other built-in reads the clock.
func callsNow(q *gojq.Query) (found bool) {
	walk(q, func(node any) bool {
		if f, isFunc := node.(*gojq.Func); isFunc && f.Name == "now" {
			found = true
		}
		return !found
	}, nil)
	return found
}

// isLiteral reports whether q is nothing but a literal null, boolean, number or string.
func isLiteral(q *gojq.Query) bool {
	_, ok := literalOf(q)
	return ok
}

// literalString returns the value of q, and whether q is nothing but a string literal.
func literalString(q *gojq.Query) (string, bool) {
	v, literal := literalOf(q)
	text, ok := v.(string)
	return text, ok && literal
}

// literalOf returns the value of q, and whether q is nothing but a literal null, boolean, number or
// string.
func literalOf(q *gojq.Query) (v any, ok bool) {
	t := bareTerm(q)
	if t == nil {
		return nil, false
	}

	switch t.Type {
	case gojq.TermTypeNull:
		return nil, true
	case gojq.TermTypeFalse, gojq.TermTypeTrue:
		return t.Type == gojq.TermTypeTrue, true
	case gojq.TermTypeNumber:
		return parseNumber(t.Number), true
	case gojq.TermTypeString:
		return t.Str.Str, isPlainText(t.Str)
	case gojq.TermTypeUnary:
		inner := t.Unary.Term
		isBareNumber := inner.Type == gojq.TermTypeNumber && len(inner.SuffixList) == 0
		return parseNumber("-" + inner.Number), t.Unary.Op == gojq.OpSub && isBareNumber
	}
	return nil, false
}

// call returns the syntax tree of a function call.
func call(name string, args ...*gojq.Query) *gojq.Query {
	return &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeFunc, Func: &gojq.Func{Name: name, Args: args}}}
}

// pipe returns the syntax tree of "left | right".
func pipe(left, right *gojq.Query) *gojq.Query {
	return &gojq.Query{Left: left, Op: gojq.OpPipe, Right: right}
}

// parenthesize returns the syntax tree of "(q)".
func parenthesize(q *gojq.Query) *gojq.Query {
	return &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeQuery, Query: q}}
}
