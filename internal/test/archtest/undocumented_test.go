package archtest

import (
	"go/parser"
	"go/token"
	"path"
	"slices"
	"strings"
	"testing"
)

const mayChange = "This package is not covered by the guides and may change in any release."

// unmarkedPackages lists the importable packages that have no name in api/go.txt, but do not say that they may change.
func unmarkedPackages(files []source, documentedNames []string) (found []string) {
	isMarked := map[string]bool{}
	for _, s := range files {
		folder := path.Dir(s.path)
		isHidden := slices.ContainsFunc(strings.Split(folder, "/"), func(name string) bool { return name == "internal" || name == "testdata" })
		isDocumented := folder == "." || slices.ContainsFunc(documentedNames, func(name string) bool { return strings.HasPrefix(name, folder+".") })
		if s.test() || isHidden || isDocumented {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), s.path, s.text, parser.PackageClauseOnly|parser.ParseComments)
		if err != nil {
			return []string{err.Error()}
		}
		if file.Name.Name != "main" {
			isMarked[folder] = isMarked[folder] || strings.Contains(file.Doc.Text(), mayChange)
		}
	}
	for folder, ok := range isMarked {
		if !ok {
			found = append(found, "the comment of package "+folder+" must say: "+mayChange)
		}
	}
	return found
}

func TestUndocumentedPackagesSayThatTheyMayChange(t *testing.T) {
	report(t, unmarkedPackages(sources(t), lines(t, "api/go.txt")))
}

func TestUnmarkedPackagesAreCaught(t *testing.T) {
	documented := []string{"domain/inbox.Grant"}
	caught(t, unmarkedPackages([]source{{"domain/tasks/a.go", "package tasks"}}, documented), "domain/tasks")
	caught(t, unmarkedPackages([]source{
		{"domain/inbox/a.go", "package inbox"},
		{"app/internal/txn/a.go", "package txn"},
		{"domain/tasks/a.go", "package tasks"},
		{"domain/tasks/doc.go", "// " + mayChange + "\npackage tasks"},
	}, documented))
}
