package stalebuild_test

import (
	"fmt"
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/domain/stalebuild"
)

func build(id int64, branch, conclusion string) inbox.Item {
	const form = `{"workflow_run":{"id":%d,"head_sha":"a","head_branch":%q,"conclusion":%q}}`
	return inbox.Item{ID: id, Payload: fmt.Appendf(nil, form, id, branch, conclusion)}
}

// Rules: REC-5.1, REC-5.2
func TestOnlyALaterPassOnItsBranchOvertakesAFailure(t *testing.T) {
	for name, c := range map[string]struct {
		next inbox.Item
		want bool
	}{
		"a pass":                   {build(2, "main", "success"), true},
		"another failure":          {build(2, "main", "failure"), false},
		"a pass on another branch": {build(2, "other", "success"), false},
		"no build":                 {inbox.Item{ID: 2, Payload: []byte(`"text"`)}, false},
	} {
		window, got := stalebuild.Window{}.From(build(1, "main", "failure")).With(c.next)
		if got != c.want || window.IsStale() != c.want {
			t.Errorf("%s: With reports %t, and IsStale %t", name, got, window.IsStale())
		}
	}
}

// Rules: REC-5.1
func TestAWindowKeepsTheItemsAfterTheNextFailure(t *testing.T) {
	window := stalebuild.Window{}.From(build(1, "a", "failure"))
	window, _ = window.With(build(3, "b", "failure"))
	window, _ = window.With(build(5, "b", "success"))
	for _, c := range []struct {
		failure inbox.Item
		stale   bool
		after   int64
		missing int
	}{
		{build(1, "a", "failure"), false, 5, 998},
		{build(3, "b", "failure"), true, 5, 999},
		{build(8, "b", "failure"), false, 8, 1000},
	} {
		moved := window.From(c.failure)
		if after, missing := moved.Missing(); moved.IsStale() != c.stale || after != c.after || missing != c.missing {
			t.Errorf("from %d: stale is %t, and %d items after %d are missing", c.failure.ID, moved.IsStale(), missing, after)
		}
	}
}
