package jq

import (
	"slices"
	"strconv"
	"strings"

	"github.com/itchyny/gojq"
)

// makeValueParametersCallable lets a function call its parameter $a as the filter a. jq allows
// that, and stored expressions may rely on it. gojq would instead call a built-in named a, which
// has been neither checked nor guarded, because signaturesInScope says that the parameter hides it.
func makeValueParametersCallable(q *gojq.Query) {
	called := map[string]bool{}
	var definitions []*gojq.FuncDef
	walk(q, nil, func(node any, _ []string) {
		switch node := node.(type) {
		case *gojq.Func:
			called[signature(node.Name, len(node.Args))] = true
		case *gojq.FuncDef:
			definitions = append(definitions, node)
		}
	})

	mayBeCalled := func(parameter string) bool {
		name, isValue := strings.CutPrefix(parameter, "$")
		return isValue && called[signature(name, 0)]
	}
	for _, f := range definitions {
		if slices.ContainsFunc(f.Args, mayBeCalled) {
			bindValueParameters(f)
		}
	}
}

// bindValueParameters turns "def f($a): body" into "def f(a): a as $a | body".
func bindValueParameters(f *gojq.FuncDef) {
	for i, parameter := range slices.Backward(f.Args) {
		name, isValue := strings.CutPrefix(parameter, "$")
		if !isValue {
			continue
		}
		if slices.Contains(f.Args[i+1:], name) { // a later parameter hides this one
			name = "__parameter" + strconv.Itoa(i)
		}

		f.Args[i] = name
		f.Body = pipe(call(name), parenthesize(f.Body))
		f.Body.Patterns = []*gojq.Pattern{{Name: parameter}}
	}
}
