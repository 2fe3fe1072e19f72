package jq

import (
	"slices"
	"strings"

	"github.com/itchyny/gojq"
)

// itemFields lists the fields of an item, each between spaces.
const itemFields = " id queue key payload created_at "

// forbiddenNames lists the functions and variables of jq that reach outside the item, each between
// spaces (PULL-15).
const forbiddenNames = " env $ENV input inputs input_filename input_line_number halt halt_error get_search_list modulemeta "

func isForbidden(name string) bool { return strings.Contains(forbiddenNames, " "+name+" ") }

// checkAllowed returns an error if q, the syntax tree of text, reaches outside the item or has a
// part that would fail for every input. It also reports whether the expression defines functions.
func checkAllowed(text string, q *gojq.Query) (definesFunctions bool, err error) {
	if len(q.Imports) > 0 || q.Meta != nil {
		return false, errorAtToken(text, "import include module", "modules cannot be used", "write the functions into the expression")
	}
	walk(q, nil, func(node any, defined []string) {
		definesFunctions = definesFunctions || len(defined) > 0
		if token, reason, hint := checkNode(node, defined); err == nil && reason != "" {
			err = errorAtToken(text, token, reason, hint)
		}
	})
	return definesFunctions, err
}

// checkNode returns why a node is not allowed, and the token to point at. The reason is empty if
// the node is allowed. Defined lists the signatures of the functions in scope that the expression
// itself defines. Such a function may have any name that does not begin with __, even that of a
// forbidden built-in.
func checkNode(node any, defined []string) (token, reason, hint string) {
	switch node := node.(type) {
	case *gojq.FuncDef:
		for _, name := range append([]string{node.Name}, node.Args...) {
			if strings.HasPrefix(strings.TrimPrefix(name, "$"), "__") {
				return name, "the name " + name + " is reserved", ""
			}
		}
	case *gojq.ObjectKeyVal:
		if node.Key == "$ENV" { // {$x} reads the variable
			return checkNode(&gojq.Func{Name: node.Key}, defined)
		}
	case *gojq.Func:
		sig, patternProblem := signature(node.Name, len(node.Args)), checkLiteralPattern(node)
		switch {
		case slices.Contains(defined, sig):
		case isForbidden(node.Name):
			return node.Name, node.Name + " is not allowed", "expressions see only their item: no environment, no further input, no process"
		case strings.HasPrefix(node.Name, "_"): // internal to gojq or to the prelude
			return node.Name, "unknown function " + sig, ""
		case patternProblem != "":
			return node.Name, patternProblem, "the syntax is RE2: no look-around, no back references"
		}
	case *gojq.Term:
		return checkFormat(node.Format)
	case *gojq.String:
		return checkFormat(node.Format)
	}
	return "", "", ""
}

// checkFormat is checkNode for the name of a format, which is empty if the node has none.
func checkFormat(format string) (token, reason, hint string) {
	const formats = " @text @json @html @uri @urid @csv @tsv @sh @base64 @base64d"
	if format == "" || strings.Contains(formats+" ", " "+format+" ") {
		return "", "", ""
	}
	return format, "unknown format " + format, "known are" + formats
}

// checkLiteralPattern returns the error message for a call of a regular expression function with an
// invalid literal pattern. For any other call, it returns "".
func checkLiteralPattern(f *gojq.Func) string {
	// The pattern is always the first argument, but the position of the flags differs.
	flagsIndex, takesPattern := map[string]int{"test": 1, "match": 1, "capture": 1, "scan": 1, "split": 1, "splits": 1, "sub": 2, "gsub": 2}[f.Name]
	splitsAtString := f.Name == "split" && len(f.Args) == 1
	if !takesPattern || len(f.Args) == 0 || splitsAtString {
		return ""
	}

	text, ok := literalString(f.Args[0])
	options := ""
	if len(f.Args) > flagsIndex {
		options, _ = literalString(f.Args[flagsIndex])
	}
	if _, err := compilePattern(text, options); ok && err != nil {
		return err.Error()
	}
	return ""
}
