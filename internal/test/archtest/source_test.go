package archtest

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// source is one Go file.
type source struct {
	path string // in the module, with slashes
	text string
}

func (s source) test() bool { return strings.HasSuffix(s.path, "_test.go") }

func (s source) parse() (*ast.File, *token.FileSet, error) {
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, s.path, s.text, parser.SkipObjectResolution|parser.ParseComments)
	return file, fset, err
}

// containing returns the files that have one of the words. It is much quicker than a parser or a
// regular expression, so a law gives those only the files that can concern it.
func containing(files []source, words ...string) []source {
	return slices.DeleteFunc(slices.Clone(files), func(s source) bool {
		return !slices.ContainsFunc(words, func(word string) bool { return strings.Contains(s.text, word) })
	})
}

// sources reads all Go files of the module, whatever build they are for.
func sources(t *testing.T) []source {
	t.Helper()
	var all []source
	top := root(t)
	err := filepath.WalkDir(top, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && path != top && (strings.HasPrefix(d.Name(), ".") || d.Name() == "testdata" || d.Name() == "bin") {
			return fs.SkipDir
		}
		if d.IsDir() || filepath.Ext(path) != ".go" {
			return nil
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		rel, err := filepath.Rel(top, path)
		all = append(all, source{path: filepath.ToSlash(rel), text: string(text)})
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(all) < 50 {
		t.Fatalf("found %d Go files", len(all))
	}
	return all
}

// readers of a clock in package time.
func clocks() map[string]bool {
	return map[string]bool{
		"Now": true, "Since": true, "Until": true, "Sleep": true, "After": true, "AfterFunc": true,
		"Tick": true, "NewTicker": true, "NewTimer": true,
	}
}

// clocked lists where the rules read a clock: they get the time as a value.
func clocked(files []source) []string {
	var found []string
	for _, s := range files {
		if s.test() || !below(s.path, append(adaptersRules(), "domain", "cmd/internal/domain")) {
			continue
		}
		file, fset, err := s.parse()
		if err != nil {
			found = append(found, err.Error())
			continue
		}
		name := importedAs(file, "time")
		ast.Inspect(file, func(n ast.Node) bool {
			sel, ok := n.(*ast.SelectorExpr)
			if !ok {
				return true
			}
			if x, ok := sel.X.(*ast.Ident); ok && x.Name == name && clocks()[sel.Sel.Name] {
				found = append(found, fmt.Sprintf("%s reads a clock: time.%s", fset.Position(sel.Pos()), sel.Sel.Name))
			}
			return true
		})
	}
	return found
}

// prying lists where a package reaches into the sessions' records, although it does not own them.
func prying(files []source) []string {
	var found []string
	for _, s := range files {
		mayReach := s.test() || below(s.path, append(scaffolding(), "cmd/internal/session"))
		if !mayReach && regexp.MustCompile(`\.Records\b`).MatchString(s.text) {
			found = append(found, s.path+" uses Registry.Records; give the registry a method that says what is wanted")
		}
	}
	return found
}

// importedAs is the name under which a file knows a package; "" when it does not.
func importedAs(file *ast.File, path string) string {
	for _, spec := range file.Imports {
		if quoted, err := strconv.Unquote(spec.Path.Value); err != nil || quoted != path {
			continue
		}
		if spec.Name != nil {
			return spec.Name.Name
		}
		return path[strings.LastIndex(path, "/")+1:]
	}
	return ""
}

// lost lists files that the go command leaves out of every build but one for
// another processor, because of how their names end.
func lost(files []source) []string {
	var found []string
	for _, s := range files {
		stem := strings.TrimSuffix(strings.TrimSuffix(s.path, ".go"), "_test")
		if strings.HasSuffix(stem, "_wasm") || strings.HasSuffix(stem, "_js") {
			found = append(found, s.path+" is compiled for wasm or js only, by its name")
		}
	}
	return found
}

func TestRulesReadNoClock(t *testing.T) { report(t, clocked(sources(t))) }
func TestNoFileIsLost(t *testing.T)     { report(t, lost(sources(t))) }

func TestOnlySessionsUseTheirRecords(t *testing.T) { report(t, prying(sources(t))) }
