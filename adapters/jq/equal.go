package jq

import "github.com/itchyny/gojq"

// Equal implements [ports.Expressions] (LIB-2.12). It compares the expressions as gojq prints their syntax trees, without
// any parentheses around the whole.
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
