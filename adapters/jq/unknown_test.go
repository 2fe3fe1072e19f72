package jq

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/itchyny/gojq"
)

// syntaxOf lists the fields of a node and of all nodes that it can have.
func syntaxOf(node reflect.Type, seen map[reflect.Type]bool) (names []string) {
	for node.Kind() == reflect.Pointer || node.Kind() == reflect.Slice {
		node = node.Elem()
	}
	isOfModules := node == reflect.TypeFor[gojq.Import]() || node == reflect.TypeFor[gojq.ConstObject]() // which are refused
	if node.Kind() != reflect.Struct || seen[node] || isOfModules {
		return nil
	}
	seen[node] = true
	for field := range node.Fields() {
		names = append(names, node.Name()+"."+field.Name)
		names = append(names, syntaxOf(field.Type, seen)...)
	}
	return names
}

// valuesOf lists the names of an enumeration.
func valuesOf[T interface {
	~int
	fmt.GoStringer
}]() (names []string) {
	defer func() { _ = recover() }() // gojq panics after the last value
	for value := T(1); value < 100; value++ {
		names = append(names, strings.TrimPrefix(value.GoString(), "gojq."))
	}
	return names
}

// Rules: PULL-15.12
func TestEachPartOfTheSyntaxTreeIsKnown(t *testing.T) {
	fields := syntaxOf(reflect.TypeFor[gojq.Query](), map[reflect.Type]bool{})
	all := slices.Concat(fields, valuesOf[gojq.TermType](), valuesOf[gojq.Operator]())
	for _, name := range all {
		if !knownSyntax.has(name) {
			t.Errorf("gojq has %s; make syntax.go, simple.go, instrument.go, reject.go and fields.go handle it, then add it to knownSyntax", name)
		}
	}
	for name := range strings.FieldsSeq(string(knownSyntax)) {
		if !slices.Contains(all, name) {
			t.Errorf("gojq no longer has %s", name)
		}
	}
}

// without returns our vocabulary as if a later gojq had added name.
func without(name string) vocabulary {
	return vocabulary(strings.Replace(string(knownSyntax), " "+name+" ", " ", 1))
}

// Rules: PULL-15.12
func TestUnknownSyntaxTurnsOffEachShortcut(t *testing.T) {
	for _, text := range []string{`.key == "k1"`, `"<\(.payload)>"`} {
		usual, err := compile(text)
		if err != nil || usual.simpleFilter == nil && usual.simpleTemplate == nil {
			t.Fatalf("%s is not simple: %v", text, err)
		}
		p, err := without("Index.Name").compile(text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if p.simpleFilter != nil || p.simpleTemplate != nil || p.simpleQuery != nil || p.hasKey {
			t.Errorf("%s takes a shortcut: %+v", text, p)
		}
	}
}

// Rules: PULL-15.12
func TestUnknownSyntaxIsRefusedOnlyWhereGuardsCannotBeAdded(t *testing.T) {
	for _, c := range []struct {
		unknown, text string
		isRefused     bool
	}{
		{unknown: "String.Format", text: `@sh "echo \(.id)" + "x"`},
		{unknown: "Query.Patterns", text: `.id as $x | $x`},
		{unknown: "TermTypeIf", text: `if . then 1 end`},
		{unknown: "Index.IsSlice", text: `.queue[1:]`},
		{unknown: "Func.Name", text: `length`},
		{unknown: "Func.Name", text: `def env: 1; env`, isRefused: true},
		{unknown: "Pattern.Name", text: `1 as $__value | 2`, isRefused: true},
		{unknown: "OpMul", text: `"x" * 2`, isRefused: true},
		{unknown: "Suffix.Optional", text: `.id?`, isRefused: true},
		{unknown: "Term.Index", text: `.id`, isRefused: true},
		{unknown: "Term.Number", text: `1`},
		{unknown: "Term.Number", text: `1[0]`, isRefused: true},
	} {
		_, err := without(c.unknown).compile(c.text)
		if isRefused := err != nil; isRefused != c.isRefused || isRefused && !strings.Contains(err.Error(), "gojq") {
			t.Errorf("%s without %s: got %v, want refused: %t", c.text, c.unknown, err, c.isRefused)
		}
	}
}

// Rules: PULL-15.12
func TestUnknownTermsPayForTheirInput(t *testing.T) {
	const text = shared + " | if . then 1 end"
	renders(t, "1", map[string]string{text: "1"})

	p, err := without("TermTypeIf").compile(text)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := p.Render(t.Context(), doc("1")); err == nil {
		t.Errorf("got %s, want an exceeded limit", got)
	}
}

// Rules: PULL-15.12
func TestUnknownSyntaxChangesNoResult(t *testing.T) {
	item := corpusItems(t)[0]
	for line := range corpusLines(t, "testdata/jq.ndjson") {
		var record struct{ Expr string }
		if err := json.Unmarshal([]byte(line), &record); err != nil {
			t.Fatal(err)
		}
		usual, err := compile(record.Expr)
		if err != nil {
			continue
		}
		usual.simpleTemplate = nil // only gojq sorts the keys
		want, wantErr := usual.Render(t.Context(), item)

		for _, name := range []string{"String.Format", "String.Str", "Index.Name", "Index.Start", "Func.Args", "Try.Body", "Unary.Op", "Pattern.Name"} {
			p, err := without(name).compile(record.Expr)
			if err != nil {
				continue // TestUnknownSyntaxIsRefusedOnlyWhereGuardsCannotBeAdded covers that
			}
			p.simpleTemplate = nil
			if got, err := p.Render(t.Context(), item); got != want || (err == nil) != (wantErr == nil) {
				t.Errorf("%s without %s: got %q, %v; want %q, %v", record.Expr, name, got, err, want, wantErr)
			}
		}
	}
}

// laterNode is a node as a later gojq might have it.
type laterNode struct {
	Position int
	Child    any
	Children map[string][1]*gojq.Query
	hidden   *gojq.Query
}

func (n *laterNode) String() string { return fmt.Sprint(n.Child, n.Children, n.hidden) }

// Rules: PULL-15.12
func TestOnlyFieldsThatShowInTheTextAreUnknown(t *testing.T) {
	if fields := knownSyntax.unknownFields(&laterNode{Position: 3}); len(fields) != 0 {
		t.Errorf("a position is unknown: %v", fields)
	}
	if fields := knownSyntax.unknownFields(&laterNode{Child: call("f")}); len(fields) != 1 || mayEvadeChecks(fields[0]) {
		t.Errorf("got %v, want one field that the checks reach", fields)
	}
	if fields := knownSyntax.unknownFields(&laterNode{hidden: call("f")}); len(fields) != 1 || !mayEvadeChecks(fields[0]) {
		t.Errorf("got %v, want one field that evades the checks", fields)
	}
}

// Rules: PULL-15.12
func TestWalkReachesEachExportedField(t *testing.T) {
	node := &laterNode{Child: call("a"), Children: map[string][1]*gojq.Query{"": {call("b")}}, hidden: call("c")}
	var called []string
	walk(node, nil, func(node any, _ []string) {
		if f, isCall := node.(*gojq.Func); isCall {
			called = append(called, f.Name)
		}
	})
	if want := []string{"a", "b"}; !slices.Equal(called, want) {
		t.Errorf("got %v, want %v", called, want)
	}
}
