package sqltest

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore"
)

// RunTimePlans has the use cases of every day run on a file without the part
// "times", where no statement may mention them; then those with times, whose rows
// SQLite must find by an index (TIME-10).
func RunTimePlans(t *testing.T, d sqlstore.Driver) {
	d, seen := listenTo(d)
	sc := newScene(t, Faulty{Driver: d})

	extras := regexp.MustCompile(`(FROM|JOIN|INTO|UPDATE) (note|expiry|scheduled)\b`)
	var all []string
	run := func(steps []step) []string {
		seen.take()
		for _, step := range steps {
			must(t, step.run(t.Context(), sc))
		}
		all = seen.take()
		var about []string
		for _, text := range all {
			if extras.MatchString(text) && !strings.HasPrefix(text, "CREATE") && !strings.HasPrefix(text, "INSERT") {
				about = append(about, text)
			}
		}
		return about
	}

	steps := slices.DeleteFunc(steps(), func(s step) bool { return s.name == "check" }) // it looks for everything
	for _, text := range run(steps) {
		t.Errorf("without those tables: %s", text)
	}
	if len(all) < 30 {
		t.Errorf("only %d statements", len(all))
	}

	p := Place{path: sc.path}
	about := run(timing())
	for _, text := range about {
		checkTimePlan(t, p, text)
	}
	if len(about) < 10 {
		t.Errorf("only %d statements", len(about))
	}
	must(t, sc.store.Close())
}

// checkTimePlan refuses a plan that looks at rows in vain. What lists or counts all
// that waits reads it all. What it finds few of it may sort, and reads by number:
// a pull that finds nothing ripe takes no longer where much waits.
func checkTimePlan(t *testing.T, p Place, text string) {
	t.Helper()
	whole := !strings.Contains(text, "WHERE") || strings.Contains(text, "WHERE TRUE ORDER BY")
	few := strings.Contains(text, "until_ms <= ?") || strings.Contains(text, "made_ms > ?")
	for _, line := range plan(t, p, text) {
		scan := strings.HasPrefix(line, "SCAN") && line != "SCAN CONSTANT ROW" && !strings.HasPrefix(line, "SCAN json_each") &&
			!strings.HasPrefix(line, "SCAN (subquery")
		sort := strings.Contains(line, "TEMP B-TREE")
		walk := few && strings.HasPrefix(line, "SEARCH s ") && !strings.Contains(line, "PRIMARY KEY")
		if scan && !whole || sort && !whole && !few || walk {
			t.Errorf("%s\n\t%s", text, line)
		}
	}
}
