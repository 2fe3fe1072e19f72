package schema

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Rules: PG-12.4
func TestFitOfAStoredSchema(t *testing.T) {
	program := Numbers{Version: 5, OldestClient: 4}
	for _, test := range []struct {
		name   string
		stored Numbers
		want   Fit
	}{
		{"its own", program, Usable},
		{"a later one that still accepts it", Numbers{Version: 7, OldestClient: 5}, Usable},
		{"a later one that does not", Numbers{Version: 7, OldestClient: 6}, TooNew},
		{"an earlier one whose clients all stay", Numbers{Version: 4, OldestClient: 4}, Behind},
		{"an earlier one that has older clients", Numbers{Version: 4, OldestClient: 3}, Incompatible},
	} {
		if got := program.FitOf(test.stored); got != test.want {
			t.Errorf("%s: got %d, want %d", test.name, got, test.want)
		}
	}
}

// A schema gets new functions only together with a new number. An edit without one would reach only new schemas.
// Rules: PG-12.6
func TestFunctionsChangeOnlyWithTheNumber(t *testing.T) {
	hashes := map[int64]string{
		3: "1ecc2b302f05acd5",
		4: "104612aa3f6836c5",
	}

	release := Current()
	commentOrSpace := regexp.MustCompile(`(--.*|/\*.*?\*/|\s)+`)
	text := commentOrSpace.ReplaceAllString(release.Functions(), " ")
	if got := fmt.Sprintf("%.8x", sha256.Sum256([]byte(text))); got != hashes[release.Version] {
		t.Errorf("the functions have the hash %s, which is not that of schema %d. If that schema is released, add a migration "+
			"with the next number. Then put the hash into this test", got, release.Version)
	}
}

// Rules: PG-12.6
func TestVersionIsTheNumberOfTheLastMigration(t *testing.T) {
	release := Current()
	names, err := fs.Glob(release.Files, "*.sql")
	if want := fmt.Sprintf("%04d.sql", release.Version); err != nil || slices.Max(names) != want {
		t.Errorf("the last of the migrations %q is not %s: %v", names, want, err)
	}
}

// Grants and owners are found by these names, so a routine that the list missed would get none.
func TestEachFunctionFileDefinesTheRoutineOfItsName(t *testing.T) {
	release := Current()
	names, err := fs.Glob(release.Files, "functions/*.sql")
	if err != nil {
		t.Fatal(err)
	}
	for i, name := range names {
		names[i] = strings.TrimSuffix(strings.TrimPrefix(name, "functions/"), ".sql")
	}
	slices.Sort(names)
	if got, want := release.routines(), sqlArray(names); got != want {
		t.Errorf("the routines are %s, and the files %s", got, want)
	}
}
