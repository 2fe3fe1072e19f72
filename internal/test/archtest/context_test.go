package archtest

import (
	"fmt"
	"go/ast"
	"go/types"
	"path"
	"slices"
	"testing"
)

// contextKeys returns, by folder, the keys of the only values that may travel in a context.
func contextKeys() map[string][]string {
	return map[string][]string{
		"ports/storage":  {"urgentKey{}", "requiredKey{}"}, // they pass through documented calls to the store
		"adapters/relay": {"cleanupKey{}"},                 // an option would serve no user
	}
}

// hiddenArguments lists where any other value enters a context: by context.WithValue, or by a context of our own.
func hiddenArguments(files []source) (found []string) {
	for _, s := range containing(files, "WithValue", ") Value(") {
		if s.test() {
			continue
		}
		file, fset, err := s.parse()
		if err != nil {
			found = append(found, err.Error())
			continue
		}

		ast.Inspect(file, func(node ast.Node) bool {
			if call, ok := node.(*ast.CallExpr); ok && isWithValue(file, call.Fun) && len(call.Args) == 3 {
				if slices.Contains(contextKeys()[path.Dir(s.path)], types.ExprString(call.Args[1])) {
					call.Fun = ast.NewIdent("allowed") // its arguments are still inspected
				}
			}
			if isWithValue(file, node) || isValueMethod(node) {
				found = append(found, fmt.Sprintf("%s puts a value into a context; pass an argument, or a field of the request", fset.Position(node.Pos())))
			}
			return true
		})
	}
	return found
}

// isWithValue reports whether a node names context.WithValue, however the file imports that package.
func isWithValue(file *ast.File, node ast.Node) bool {
	switch node := node.(type) {
	case *ast.SelectorExpr:
		return node.Sel.Name == "WithValue" && packageOf(file, node) == "context"
	case *ast.Ident:
		return node.Name == "WithValue" && importedAs(file, "context") == "."
	}
	return false
}

// isValueMethod reports whether a node declares the method by which a context hands out values.
func isValueMethod(node ast.Node) bool {
	method, ok := node.(*ast.FuncDecl)
	if !ok || method.Recv == nil || method.Name.Name != "Value" || method.Type.Params.NumFields() != 1 {
		return false
	}
	key := types.ExprString(method.Type.Params.List[0].Type)
	return key == "any" || key == "interface{}"
}

func TestOnlyListedValuesTravelInAContext(t *testing.T) { report(t, hiddenArguments(sources(t))) }

func TestContextLawCatches(t *testing.T) {
	in := func(path, text string) []string { return hiddenArguments([]source{{path, "package p\n" + text}}) }
	const urgent = `import "context"; var _ = context.WithValue(ctx, urgentKey{}, 1)`
	caught(t, in("app/a.go", urgent), "app/a.go")
	caught(t, in("cmd/internal/cli/a.go", urgent), "cmd/internal/cli/a.go")
	caught(t, in("ports/storage/a.go", `import "context"; var _ = context.WithValue(ctx, otherKey{}, 1)`), "a value")
	caught(t, in("ports/storage/a.go", `import c "context"; var _ = c.WithValue(c.WithValue(ctx, k, 1), urgentKey{}, 1)`), "a value")
	caught(t, in("a.go", `import . "context"; var _ = WithValue(ctx, k, 1)`), "a value")
	caught(t, in("a.go", `import "context"; var with = context.WithValue`), "a value")
	caught(t, in("a.go", `func (c carrier) Value(key any) any { return c.hidden }`), "a value")
	caught(t, in("a.go", `WithValue`), "expected")

	caught(t, in("ports/storage/a.go", urgent))
	caught(t, in("app/a_test.go", urgent))
	caught(t, in("a.go", `import "context"; var _ = flag.WithValue(1) // not context.WithValue(ctx, k, 1)`))
	caught(t, in("a.go", `func (c column) Value(row int) any { return nil }`))
}
