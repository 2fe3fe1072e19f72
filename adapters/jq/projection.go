package jq

import (
	"slices"
	"strings"

	"github.com/itchyny/gojq"
)

// maxProjectedFields limits the fields that a projection tells apart. Beyond that, it keeps whole objects.
const maxProjectedFields = 128

// projection lists the fields of an item that a filter can read, so that only those are decoded (PULL-14.13).
//
// An object may lose members only if the filter does nothing but pass it on, read members by constant names, test its
// truth, or compare it with a literal. Any other part of a filter is opaque: it gets its whole input, and the whole
// value of each variable that it mentions.
type projection struct {
	payload    *field
	fieldCount int
}

// origins lists the fields of the item that a value can be. A value that is computed from whole fields has none.
type origins []*field

// scope describes everything that a part of a filter can see.
type scope struct {
	input     origins
	variables []variable // the innermost last
}

type variable struct {
	name  string // with its $
	value origins
}

// projectFilter returns the projection of a filter, or nil if that needs the whole payload. The filter must
// define no functions, and have no unknown syntax.
func projectFilter(q *gojq.Query) *projection {
	p := &projection{payload: &field{name: "payload"}, fieldCount: 1}
	item := &field{children: []*field{p.payload}}

	p.traceQuery(q, scope{input: origins{item}}) // of the outputs, only their truth matters
	if item.isWhole || p.payload.isWhole {
		return nil
	}
	return p
}

// traceQuery records what a query reads, and returns the origins of its outputs.
func (p *projection) traceQuery(q *gojq.Query, s scope) origins {
	bindsOneVariable := len(q.Patterns) == 1 && q.Patterns[0].Name != ""
	switch {
	case bindsOneVariable:
		bound := variable{name: q.Patterns[0].Name, value: p.traceQuery(q.Left, s)}
		s.variables = append(slices.Clip(s.variables), bound)
		return p.traceQuery(q.Right, s)
	case len(q.Patterns) > 0:
		s.exposeTo(q.String())
		return nil
	case q.Term != nil:
		return p.traceTerm(q.Term, s)
	}
	return p.traceOperator(q, s)
}

// traceOperator is traceQuery for a binary operator.
func (p *projection) traceOperator(q *gojq.Query, s scope) origins {
	operands := func() origins { return p.traceQuery(q.Left, s).union(p.traceQuery(q.Right, s)) }

	switch q.Op {
	case gojq.OpPipe:
		s.input = p.traceQuery(q.Left, s)
		return p.traceQuery(q.Right, s)
	case gojq.OpComma, gojq.OpAlt:
		return operands()
	case gojq.OpAnd, gojq.OpOr:
		operands()
	case gojq.OpEq, gojq.OpNe, gojq.OpLt, gojq.OpLe, gojq.OpGt, gojq.OpGe:
		compared := operands()
		if !isLiteral(q.Left) && !isLiteral(q.Right) { // any object is greater than any literal
			compared.keepWhole()
		}
	case gojq.OpAdd, gojq.OpSub, gojq.OpMul, gojq.OpDiv, gojq.OpMod:
		operands().keepWhole()
	default:
		s.exposeTo(q.String())
	}
	return nil
}

// traceTerm is traceQuery for a term with its suffixes.
func (p *projection) traceTerm(t *gojq.Term, s scope) origins {
	bare := *t
	bare.SuffixList = nil
	value := p.traceBareTerm(&bare, s)

	for _, suffix := range t.SuffixList {
		switch {
		case suffix.Index != nil:
			value = p.traceIndex(suffix.Index, value, s)
		case suffix.Iter:
			value.keepWhole()
			value = nil
		}
	}
	return value
}

// traceBareTerm is traceQuery for a term without suffixes.
func (p *projection) traceBareTerm(t *gojq.Term, s scope) origins {
	q := &gojq.Query{Term: t}
	switch {
	case isLiteral(q), isCall(q, "not", 0), isCall(q, "now", 0), isCall(q, "empty", 0):
		return nil
	case t.Type == gojq.TermTypeIdentity:
		return s.input
	case t.Type == gojq.TermTypeIndex:
		return p.traceIndex(t.Index, s.input, s)
	case t.Type == gojq.TermTypeQuery:
		return p.traceQuery(t.Query, s)
	case t.Type == gojq.TermTypeIf:
		return p.traceIf(t.If, s)
	case t.Type == gojq.TermTypeFunc && strings.HasPrefix(t.Func.Name, "$"):
		return s.lookUp(t.Func.Name)
	case isCall(q, "select", 1):
		p.traceQuery(t.Func.Args[0], s)
		return s.input
	case t.Type == gojq.TermTypeArray:
		if t.Array.Query != nil {
			p.traceQuery(t.Array.Query, s).keepWhole()
		}
		return nil
	}

	s.exposeTo(t.String())
	return nil
}

func (p *projection) traceIf(conditional *gojq.If, s scope) origins {
	p.traceQuery(conditional.Cond, s)
	outputs := p.traceQuery(conditional.Then, s)

	for _, branch := range conditional.Elif {
		p.traceQuery(branch.Cond, s)
		outputs = outputs.union(p.traceQuery(branch.Then, s))
	}

	if conditional.Else == nil {
		return outputs.union(s.input)
	}
	return outputs.union(p.traceQuery(conditional.Else, s))
}

// traceIndex is traceQuery for an index of a value, such as .name or [0].
func (p *projection) traceIndex(index *gojq.Index, value origins, s scope) origins {
	name, isName := fieldNameOf(index)
	if isName && p.fieldCount+len(value) <= maxProjectedFields {
		return p.membersOf(value, name)
	}

	value.keepWhole()
	if isConstant := isName || !index.IsSlice && isLiteral(index.Start); !isConstant {
		s.exposeTo(index.String())
	}
	return nil
}

// membersOf adds a member to each of the parents that is not kept whole, and returns those members.
func (p *projection) membersOf(parents origins, name string) (members origins) {
	for _, parent := range parents {
		if parent.isWhole {
			continue
		}

		i := slices.IndexFunc(parent.children, func(child *field) bool { return child.name == name })
		if i < 0 {
			i = len(parent.children)
			parent.children = append(parent.children, &field{name: name, slot: p.fieldCount})
			p.fieldCount++
		}
		members = append(members, parent.children[i])
	}
	return members
}

// exposeTo keeps everything that an opaque part of a filter could read. It searches the part's text for variables,
// which may find too many, but does not depend on where jq's grammar allows them.
func (s scope) exposeTo(text string) {
	s.input.keepWhole()
	for _, v := range s.variables {
		if strings.Contains(text, v.name) {
			v.value.keepWhole()
		}
	}
}

func (s scope) lookUp(name string) origins {
	for _, v := range slices.Backward(s.variables) {
		if v.name == name {
			return v.value
		}
	}
	return nil
}

func (o origins) keepWhole() {
	for _, f := range o {
		f.isWhole = true
		f.children = nil
	}
}

func (o origins) union(other origins) origins {
	all := slices.Clip(o)
	for _, f := range other {
		if !slices.Contains(all, f) {
			all = append(all, f)
		}
	}
	return all
}

// apply returns a payload without the members that the filter cannot read. It returns the payload itself wherever
// the scanner gives up, as it does at a repeated or escaped name.
func (p *projection) apply(payload []byte) []byte {
	s := scanner{text: payload, found: make([][]byte, p.fieldCount)}
	if !s.scanValue(p.payload) || s.offset != len(payload) {
		return payload
	}
	return appendProjected(nil, p.payload, s.found)
}

// appendProjected appends the JSON text of a field. found is what a scanner has recorded.
func appendProjected(out []byte, f *field, found [][]byte) []byte {
	text := found[f.slot]
	isObject := len(text) > 0 && text[0] == '{'
	if f.isWhole || !isObject {
		return append(out, text...)
	}

	out = append(out, '{')
	separator := ""
	for _, child := range f.children {
		if found[child.slot] == nil {
			continue
		}
		out = append(out, separator+`"`+child.name+`":`...) // a name that was found needs no escapes
		out = appendProjected(out, child, found)
		separator = ","
	}
	return append(out, '}')
}
