package archtest

import (
	"fmt"
	"go/ast"
	"go/types"
	"path"
	"slices"
	"strings"
	"testing"
)

// backDoors lists where app or an adapter puts a value into a context, or finds an offer by a type
// that has no name of its own. An alias is no such name.
func backDoors(files []source) []string {
	type use struct{ file, typeName string }
	var found []string
	var offers []use
	aliases := map[string]string{} // by folder and name
	for _, s := range files {
		if s.test() || !below(s.path, []string{"app", "adapters"}) {
			continue
		}
		file, _, err := s.parse()
		if err != nil {
			found = append(found, err.Error())
			continue
		}
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.SelectorExpr:
				if types.ExprString(n) == "context.WithValue" {
					found = append(found, s.path+" calls context.WithValue; declare the value in internal/private")
				}
			case *ast.TypeSpec:
				if n.Assign.IsValid() {
					aliases[path.Join(path.Dir(s.path), n.Name.Name)] = types.ExprString(n.Type)
				}
			case *ast.IndexExpr:
				if slices.Contains([]string{"private.Of", "private.Offer", "private.New"}, types.ExprString(n.X)) {
					offers = append(offers, use{s.path, types.ExprString(n.Index)})
				}
			}
			return true
		})
	}
	for _, offer := range offers {
		meant := offer.typeName
		if aliased, ok := aliases[path.Join(path.Dir(offer.file), meant)]; ok {
			meant = aliased
		}
		if meant == "any" || strings.HasPrefix(meant, "func(") || strings.HasPrefix(meant, "interface{") {
			found = append(found, fmt.Sprintf("%s has an offer of %s; declare the port in internal/private", offer.file, meant))
		}
	}
	return found
}

// A mistake in a context's key, or in the signature by which an offer is found, compiles and silently
// loses what it should have passed.
func TestTheLibraryLeavesBackDoorsToPackagePrivate(t *testing.T) { report(t, backDoors(sources(t))) }

func TestBackDoorsAreCaught(t *testing.T) {
	in := func(code string) []string { return backDoors([]source{{"app/a.go", "package app\n" + code}}) }
	caught(t, in("var _ = context.WithValue(ctx, key, 1)"), "calls context.WithValue")
	caught(t, in("type offer = private.Offer[func()]"), "an offer of func()")
	caught(t, in("var _ = private.New[any](1)"), "an offer of any")
	caught(t, in("var _ = private.Of[publisher](store)\ntype publisher = func()"), "an offer of func()")
	report(t, in("var _ = private.Of[publisher](store)\ntype publisher func()"))
	report(t, in("// Unlike context.WithValue(ctx, key, 1), this has a type."))
}
