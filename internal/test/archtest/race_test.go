package archtest

import (
	"go/ast"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
)

// unchecked lists packages that start goroutines and have tests, which run without the
// race detector.
func unchecked(files []source, checked *regexp.Regexp) []string {
	tested, found := map[string]bool{}, []string{}
	for _, s := range files {
		tested[path.Dir(s.path)] = tested[path.Dir(s.path)] || s.test()
	}
	for _, s := range files {
		folder := path.Dir(s.path)
		if s.test() || !tested[folder] || checked.MatchString(path.Join(module, folder)) {
			continue
		}
		file, _, err := s.parse()
		if err != nil {
			found = append(found, err.Error())
			continue
		}
		ast.Inspect(file, func(n ast.Node) bool {
			if startsGoroutine(n) {
				found = append(found, s.path+" starts a goroutine, and RACE in mk/test.mk does not name its package")
			}
			return true
		})
	}
	return found
}

// startsGoroutine reports whether n is a go statement, or a call such as wg.Go(f).
func startsGoroutine(n ast.Node) bool {
	if call, ok := n.(*ast.CallExpr); ok {
		method, ok := call.Fun.(*ast.SelectorExpr)
		return ok && method.Sel.Name == "Go"
	}
	_, ok := n.(*ast.GoStmt)
	return ok
}

func TestPackagesWithGoroutinesRunUnderTheRaceDetector(t *testing.T) {
	makefile, err := os.ReadFile(root(t) + "/mk/test.mk")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, found := strings.Cut(string(makefile), "\nRACE := ")
	if !found {
		t.Fatal("mk/test.mk has no RACE")
	}
	list, _, _ := strings.Cut(strings.ReplaceAll(rest, "\\\n", ""), "\n")

	packages := []string{regexp.QuoteMeta(module)} // internal/test/shoptest tests the goroutine of the root package
	for folder := range strings.FieldsSeq(list) {
		packages = append(packages, strings.ReplaceAll(regexp.QuoteMeta(path.Join(module, folder)), "%", ".*"))
	}
	report(t, unchecked(sources(t), regexp.MustCompile("^("+strings.Join(packages, "|")+")$")))
}
