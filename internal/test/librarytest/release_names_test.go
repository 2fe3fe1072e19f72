package librarytest

import (
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/short"
)

// A line of api/go.txt has a package's folder, a name in it, and the shape of what that name declares.
func TestDocumentedNamesKeepTheirTypes(t *testing.T) {
	short.Skip(t)
	library, canUseCgo := compiledLibrary(t), hasCgo(t)
	for line := range strings.SplitSeq(strings.TrimSpace(edition{}.read(t, "api/go.txt")), "\n") {
		name, released, _ := strings.Cut(line, " ")
		folder, selector, _ := strings.Cut(name, ".")
		hasStep := slices.ContainsFunc(upgradeSteps, func(s upgradeStep) bool { return slices.Contains(s.names, name) })
		if hasStep || folder == cgoDriver && !canUseCgo {
			continue
		}

		pkg, err := library.Import(importPathOf(folder))
		if err != nil {
			t.Errorf("the package of %s is gone, without an upgrade step: %v", name, err)
			continue
		}
		if today := shapeOf(pkg, selector); today != released {
			t.Errorf("%s has changed, without an upgrade step\nreleased: %s\ntoday:    %s", name, released, today)
		}
	}
}

// importPathOf takes "tundish" for the root.
func importPathOf(folder string) string {
	const module = "github.com/tundish-go/tundish"
	if folder == "tundish" {
		return module
	}
	return module + "/" + folder
}

// compiledLibrary imports the packages of the module, other than those of the programs.
func compiledLibrary(t *testing.T) types.Importer {
	list := exec.CommandContext(t.Context(), "go", "list", "-buildvcs=false", "-export", "-f", "{{.ImportPath}} {{.Export}}",
		".", "./adapters/...", "./app/...", "./domain/...", "./ports/...", "./tundishtest")
	list.Dir = checkout

	files := map[string]string{}
	for line := range strings.SplitSeq(stdoutOf(t, list), "\n") {
		importPath, file, _ := strings.Cut(line, " ")
		files[importPath] = file
	}
	return importer.ForCompiler(token.NewFileSet(), "gc", func(importPath string) (io.ReadCloser, error) {
		return os.Open(files[importPath])
	})
}

// shapeOf describes what a selector such as Open or Inbox.Publish declares, or returns "gone". The description leaves
// out what may change without a break: the packages of types, the names of parameters, and the fields of a struct.
func shapeOf(pkg *types.Package, selector string) string {
	name, member, isMember := strings.Cut(selector, ".")
	object := pkg.Scope().Lookup(name)
	if object != nil && isMember {
		object, _, _ = types.LookupFieldOrMethod(object.Type(), true, pkg, member)
	}

	switch object.(type) {
	case nil:
		return "gone"
	case *types.TypeName:
		return "type " + shapeOfType(object.Type().Underlying())
	case *types.Const:
		return "const " + shapeOfType(object.Type())
	default:
		return shapeOfType(object.Type())
	}
}

func shapeOfType(typ types.Type) string {
	switch typ := typ.(type) {
	case *types.Struct:
		return "struct"
	case *types.Interface: // a further method breaks the types that implement it
		var methods []string
		for method := range typ.Methods() {
			methods = append(methods, method.Name())
		}
		return "interface{" + strings.Join(methods, " ") + "}"
	case *types.Signature:
		parameters := shapesOfTuple(typ.Params())
		if last := len(parameters) - 1; typ.Variadic() {
			parameters[last] = "..." + strings.TrimPrefix(parameters[last], "[]")
		}
		return strings.TrimSpace("func(" + strings.Join(parameters, ", ") + ") " + strings.Join(shapesOfTuple(typ.Results()), ", "))
	default:
		return types.TypeString(typ, func(*types.Package) string { return "" })
	}
}

func shapesOfTuple(tuple *types.Tuple) (shapes []string) {
	for variable := range tuple.Variables() {
		shapes = append(shapes, shapeOfType(variable.Type()))
	}
	return shapes
}

func TestOnlyABreakChangesTheShapeOfAName(t *testing.T) {
	shape := func(source, selector string) string {
		files := token.NewFileSet()
		file := must(parser.ParseFile(files, "p.go", "package p;"+source, 0))
		return shapeOf(must(new(types.Config).Check("p", files, []*ast.File{file}, nil)), selector)
	}
	for _, row := range []struct {
		name, selector, before, after string
		breaks                        bool
	}{
		{name: "a removed function", selector: "F", before: "func F() {}", after: "func G() {}", breaks: true},
		{name: "a further parameter", selector: "F", before: "func F() {}", after: "func F(int) {}", breaks: true},
		{name: "another result", selector: "F", before: "var F func() int", after: "var F func() error", breaks: true},
		{name: "a slice for arguments", selector: "F", before: "func F(...int) {}", after: "func F([]int) {}", breaks: true},
		{name: "a renamed parameter", selector: "F", before: "func F(a func(b int)) {}", after: "func F(c func(d int)) {}"},
		{name: "a constant as a variable", selector: "C", before: "const C int = 1", after: "var C int", breaks: true},
		{name: "a removed field", selector: "T.A", before: "type T struct{ A int }", after: "type T struct{}", breaks: true},
		{name: "a removed owner", selector: "T.A", before: "type T struct{ A int }", breaks: true},
		{name: "a further field", selector: "T", before: "type T struct{}", after: "type T struct{ A int }"},
		{name: "a promoted field", selector: "T.A", before: "type T struct{ A int }", after: "type U struct{ A int }; type T struct{ U }"},
		{name: "an alias", selector: "T.M", before: "type T int; func (*T) M() {}", after: "type T = U; type U int; func (*U) M() {}"},
		{name: "a further method to implement", selector: "T", before: "type T interface{ A() }", after: "type T interface{ A(); B() }", breaks: true},
	} {
		before, after := shape(row.before, row.selector), shape(row.after, row.selector)
		if before == "gone" || (before != after) != row.breaks {
			t.Errorf("%s: %q becomes %q", row.name, before, after)
		}
	}
}
