package jq

import (
	"strconv"
	"strings"

	"github.com/itchyny/gojq"
)

const locationVariable = "$__loc__"

// resolveLocations replaces each $__loc__ in q, the tree of text, with its value. The
// engine's trees have no positions. So a copy of the text, in which each such name ends
// with its line, is parsed too: both trees have the same shape.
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
	var names []string
	shadowed := false // the expression binds the name itself
	walk(numbered, nil, func(node any, _ []string) {
		p, binds := node.(*gojq.Pattern)
		shadowed = shadowed || binds && strings.HasPrefix(p.Name, locationVariable)
		names = append(names, variableOf(node))
	})
	walk(q, nil, func(node any, _ []string) {
		line := strings.TrimPrefix(names[0], locationVariable)
		if names = names[1:]; shadowed || variableOf(node) != locationVariable {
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

// variableOf returns the name that a node reads, or "".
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
