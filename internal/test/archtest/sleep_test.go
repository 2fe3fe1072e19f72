package archtest

import (
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"slices"
	"testing"
)

// unexplainedSleeps lists the sleeps that have no comment on their line or the line above.
// Under synctest a sleep takes no time, and needs none.
func unexplainedSleeps(files []source) []string {
	var found []string
	starters := bubbleStarters(files)
	for _, s := range containing(files, "Sleep(", "After(") {
		file, fset, err := s.parse()
		if err != nil {
			found = append(found, err.Error())
			continue
		}
		explained := map[int]bool{}
		for _, comment := range file.Comments {
			line := fset.Position(comment.End()).Line
			explained[line], explained[line+1] = true, true
		}
		for _, decl := range file.Decls {
			if mentions(decl, "synctest") || mentions(decl, starters[path.Dir(s.path)]...) {
				continue
			}
			for _, pos := range sleeps(decl, importedAs(file, "time")) {
				if at := fset.Position(pos); !explained[at.Line] {
					found = append(found, fmt.Sprintf("%s sleeps; wait for a condition, or say why in a comment", at))
				}
			}
		}
	}
	return found
}

// bubbleStarters lists, by folder, the functions that use synctest for their callers.
func bubbleStarters(files []source) map[string][]string {
	starters := map[string][]string{}
	for _, s := range containing(files, "synctest") {
		file, _, err := s.parse()
		if err != nil {
			continue // check-format reports it
		}
		for _, decl := range file.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok && f.Recv == nil && mentions(f, "synctest") {
				starters[path.Dir(s.path)] = append(starters[path.Dir(s.path)], f.Name.Name)
			}
		}
	}
	return starters
}

// mentions reports whether a declaration contains one of the identifiers.
func mentions(decl ast.Decl, names ...string) bool {
	for n := range ast.Preorder(decl) {
		if id, ok := n.(*ast.Ident); ok && slices.Contains(names, id.Name) {
			return true
		}
	}
	return false
}

// sleeps finds time.Sleep, and <-time.After that is not a case of a select. The pause of a
// loop that polls is none: that loop waits for a condition.
func sleeps(decl ast.Decl, timePackage string) []token.Pos {
	calls := func(e ast.Expr, name string) bool {
		call, ok := e.(*ast.CallExpr)
		return ok && types.ExprString(call.Fun) == timePackage+"."+name
	}
	var found []token.Pos
	var waits []ast.Stmt
	for n := range ast.Preorder(decl) {
		switch n := n.(type) {
		case *ast.CommClause:
			waits = append(waits, n.Comm)
		case *ast.ForStmt:
			if _, counts := n.Post.(*ast.IncDecStmt); !counts {
				waits = append(append(waits, n.Post), n.Body.List...)
			}
		case *ast.ExprStmt:
			receive, ok := n.X.(*ast.UnaryExpr)
			pauses := calls(n.X, "Sleep") || ok && calls(receive.X, "After")
			if pauses && !slices.Contains(waits, ast.Stmt(n)) {
				found = append(found, n.Pos())
			}
		}
	}
	return found
}

func TestSleepsAreExplained(t *testing.T) { report(t, unexplainedSleeps(sources(t))) }

func TestSleepLawCatches(t *testing.T) {
	in := func(body string) []string {
		return unexplainedSleeps([]source{
			{"p/a_test.go", "package p; import \"time\"; func f() {\n" + body + "\n}"},
			{"p/rig_test.go", "package p; func bubble(f func()) { synctest.Test(t, f) }"},
		})
	}
	caught(t, in("time.Sleep(1)"), "a_test.go:2")
	caught(t, in("<-time.After(1)"), "a_test.go:2")
	caught(t, in("time.\nSleep(1)"), "a_test.go:2")
	caught(t, in("<-time.\nAfter(1)"), "a_test.go:2")
	caught(t, in("for i := 0; i < 3; i++ { time.Sleep(1) }"), "a_test.go:2")
	caught(t, in("for !done() { time.Sleep(1) }"))
	caught(t, in("for ; !done(); <-time.After(1) {}"))
	caught(t, in("select { case <-done: <-time.After(1) }"), "a_test.go:2")
	caught(t, in("select { case <-done: case <-time.After(1): }"))
	caught(t, in("time.Sleep(1) // why"))
	caught(t, in("// why\ntime.Sleep(1)"))
	caught(t, in("synctest.Test(t, func() { time.Sleep(1) })"))
	caught(t, in("bubble(func() { time.Sleep(1) })"))
}
