package jq

import (
	"strconv"
	"strings"

	"github.com/itchyny/gojq"
)

const locationVariable = "$__loc__"

// resolveLocations replaces each $__loc__ in q, the syntax tree of text, with an object that has
// its line number. gojq's trees record no positions. So the function also parses a copy of the text
// in which the line number is appended to each $__loc__, and walks the two trees, which have the
// same shape.
func resolveLocations(text string, q *gojq.Query) error {
	if !strings.Contains(text, locationVariable) {
		return nil
	}
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = strings.ReplaceAll(line, locationVariable, locationVariable+strconv.Itoa(i+1))
	}
	numbered, err := gojq.Parse(strings.Join(lines, "\n"))
	if err != nil {
		return err
	}

	var names []string // of the numbered tree, one for each node in the order of the walk
	shadowed := false  // the expression binds $__loc__ itself
	walk(numbered, nil, func(node any, _ []string) {
		p, binds := node.(*gojq.Pattern)
		shadowed = shadowed || binds && strings.HasPrefix(p.Name, locationVariable)
		names = append(names, variableOf(node))
	})

	walk(q, nil, func(node any, _ []string) {
		line := strings.TrimPrefix(names[0], locationVariable)
		names = names[1:]
		if shadowed || variableOf(node) != locationVariable {
			return
		}
		value := &gojq.Term{Type: gojq.TermTypeObject, Object: &gojq.Object{KeyVals: []*gojq.ObjectKeyVal{
			{Key: "file", Val: &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeString, Str: &gojq.String{Str: "<top-level>"}}}},
			{Key: "line", Val: &gojq.Query{Term: &gojq.Term{Type: gojq.TermTypeNumber, Number: line}}},
		}}}
		switch node := node.(type) {
		case *gojq.Term:
			node.Type, node.Func, node.Object = value.Type, nil, value.Object
		case *gojq.ObjectKeyVal:
			node.Key, node.Val = locationVariable[1:], &gojq.Query{Term: value}
		}
	})
	return nil
}

// variableOf returns the name of the variable or function that a node refers to, or "".
func variableOf(node any) string {
	switch node := node.(type) {
	case *gojq.Term:
		if node.Func != nil {
			return node.Func.Name
		}
	case *gojq.ObjectKeyVal:
		if node.Val == nil { // {$x}
			return node.Key
		}
	}
	return ""
}
