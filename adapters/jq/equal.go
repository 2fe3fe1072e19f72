package jq

import "github.com/itchyny/gojq"

// Equal implements [ports.Expressions] (LIB-2.12). It compares the two syntax trees as printed by gojq, ignoring any
// parentheses that enclose an entire expression.
func (e *Engine) Equal(a, b string) bool {
	if a == b {
		return true
	}
	first, err := gojq.Parse(a)
	if err != nil {
		return false
	}
	second, err := gojq.Parse(b)
	if err != nil {
		return false
	}

	printed := stripParens(first).String()
	return printed != "" && printed == stripParens(second).String()
}
