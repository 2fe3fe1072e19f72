package archtest

import (
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// assertableInApp returns the types that package app may assert, besides Go's own and those of ports/delivery.
func assertableInApp() []string {
	return []string{
		"interface{ExtraTime() time.Duration}",         // of a clock
		"interface{Flush() error}",                     // of a pull's output
		"interface{SetWriteDeadline(time.Time) error}", // likewise
	}
}

// storeProbes lists where code may find out by a type assertion what a store can do, which a wrapper would hide.
func storeProbes(files []source) (found []string) {
	for _, s := range containing(files, ".(") {
		if s.test() || below(s.path, append(scaffolding(), "adapters")) {
			continue
		}
		file, fset, err := s.parse()
		if err != nil {
			found = append(found, err.Error())
			continue
		}

		for _, asserted := range assertedTypes(file) {
			if name := types.ExprString(asserted); !mayAssert(s.path, name, packageOf(file, asserted)) {
				found = append(found, fmt.Sprintf("%s asserts the type %s; ask a store for its Capabilities", fset.Position(asserted.Pos()), name))
			}
		}
	}
	return found
}

// mayAssert reports whether a file may assert a type, whose package has the import path origin. The syntax does not
// tell which value is a store, so app may assert only types that are known to be harmless.
func mayAssert(path, name, origin string) bool {
	if strings.HasSuffix(origin, "/ports/storage") { // the port has one optional interface, for our programs alone
		return strings.HasSuffix(name, ".PromptReader") && below(path, []string{"cmd"})
	}
	isHarmless := types.Universe.Lookup(name) != nil || strings.HasSuffix(origin, "/ports/delivery") || slices.Contains(assertableInApp(), name)
	return isHarmless || !below(path, []string{"app"})
}

// assertedTypes returns the types in a file's type assertions and in the cases of its type switches.
func assertedTypes(file *ast.File) (asserted []ast.Expr) {
	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.TypeAssertExpr:
			if node.Type != nil { // nil in the head of a switch
				asserted = append(asserted, node.Type)
			}
		case *ast.TypeSwitchStmt:
			for _, clause := range node.Body.List {
				asserted = append(asserted, clause.(*ast.CaseClause).List...)
			}
		}
	}
	return asserted
}

// packageOf returns the import path of a name such as storage.Finder or *postgres.Store. It returns "" for any other
// expression.
func packageOf(file *ast.File, expr ast.Expr) string {
	qualifier, _, isQualified := strings.Cut(strings.TrimLeft(types.ExprString(expr), "*("), ".")
	for _, spec := range file.Imports {
		path, _ := strconv.Unquote(spec.Path.Value) // the parser has checked it
		if isQualified && importedAs(file, path) == qualifier {
			return path
		}
	}
	return ""
}

func TestUseCasesAssertNoTypeOfAStore(t *testing.T) { report(t, storeProbes(sources(t))) }

func TestAssertionLawCatches(t *testing.T) {
	const imports = `package p; import ("m/ports/storage"; "m/ports/delivery"; "m/adapters/postgres"); `
	in := func(path, text string) []string { return storeProbes([]source{{path, imports + text}}) }
	caught(t, in("app/a.go", `var _ = r.(storage.Finder)`), "storage.Finder")
	caught(t, in("app/outbox/a.go", `var _ = s.(*postgres.Store)`), "*postgres.Store")
	caught(t, in("app/a.go", `var _ = s.(interface{ Vacuum() })`), "interface{Vacuum()}")
	caught(t, in("app/a.go", `type vacuumer interface{ Vacuum() }; var _ = s.(vacuumer)`), "vacuumer")
	caught(t, in("app/a.go", `func as[T any](s any) T { return s.(T) }`), "type T")
	caught(t, in("app/a.go", `func f() { switch s.(type) { case storage.Finder, local: default: } }`), "storage.Finder", "local")
	caught(t, in("cmd/internal/service/a.go", `var _ = r.(storage.Finder)`), "storage.Finder")
	caught(t, storeProbes([]source{{"a.go", `package p; import port "m/ports/storage"; var _ = r.(port.Finder)`}}), "port.Finder")
	caught(t, storeProbes([]source{{"app/a.go", `package p; import delivery "m/ports/storage"; var _ = r.(delivery.Finder)`}}), "Finder")
	caught(t, in("app/outbox/a.go", `var _ = r.(storage.PromptReader)`), "storage.PromptReader")
	caught(t, in("app/a.go", `var _ = r.(`), "expected")

	caught(t, in("app/outbox/a.go", `var _ = d.(delivery.TurnReporter)`))
	caught(t, in("app/a.go", `var _ = w.(interface{ Flush() error })`))
	caught(t, in("app/a.go", `// r.(storage.Finder)`))
	caught(t, in("app/a.go", `var _ = v.(int64)`))
	caught(t, in("cmd/internal/service/a.go", `var _ = r.(storage.PromptReader)`))
	caught(t, in("app/a_test.go", `var _ = r.(storage.Finder)`))
	caught(t, in("cmd/internal/web/a.go", `var _ = w.(flusher)`))
}
