package porttest

import (
	"strings"
	"testing"

	_ "github.com/tundish-go/tundish/internal/test/isolated"
)

func TestFailedTranscriptBeginsWithTheMethodAndTheDifference(t *testing.T) {
	long := strings.Repeat("x", 100)
	for _, row := range []struct{ got, want, report string }{
		{"Count q: 1", "Count q: 1", ""},
		{"Count q: 1", "Count q: 2", "Count: got `Count q: 1`, want `Count q: 2`"},
		{"Queues: []", "Queues: [q]", "Queues: got `Queues: []`, want `Queues: [q]`"},
		{"Item " + long + "a" + long, "Item " + long + "b", "Item: got `…" + long[:24] + "a" + long[:31] + "…`, want `…" + long[:24] + "b`"},
	} {
		report := firstDifference([]string{"Insert 1", row.got}, []string{"Insert 1", row.want})
		if first, _, _ := strings.Cut(report, "\n"); first != row.report {
			t.Errorf("the report begins with %q, want %q", first, row.report)
		}
	}
}
