package jq

import (
	"strings"
	"testing"
)

// Each of these would take gojq seconds, or hundreds of megabytes.
// Rules: PULL-15.11
func TestAssignmentsPayForEachCopy(t *testing.T) {
	for _, text := range []string{
		`[range(5000) | [1]] | .[][0:1] |= .`,
		`[range(5000) | [1]] | (.[] | (.[0], .)) |= .`,
		`[range(5000) | [[1]]] | (.[] | (.[0][0], .[-1])) |= .`,
		`[range(5000) | [1]] | .[][0:1] //= []`,
		`[range(20000)] | .[range(3000):0] = [1]`,
		`[range(1000)] as $x | [] | .[range(250):0] = $x`,
		`[range(1000)] as $x | [] | .[range(250):0] |= $x`,
		`[range(50000)] as $x | [range(1000) | []] | .[][0:0] = $x`,
		`[range(100) | []] | .[][999999] = 1`,
	} {
		renderer, err := New().Template(text + " | length")
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if got, err := renderer.Render(t.Context(), doc("1")); err == nil || !strings.Contains(err.Error(), "too much data") {
			t.Errorf("%s gave %q, %v; want too much data", text, got, err)
		}
	}
}

// Rules: PULL-15.4
func TestAssignmentsThatCopyOnceStayWithinTheBounds(t *testing.T) {
	const row = `{"name":"build","tags":["a","b","c"]}`
	rows := "[" + strings.Repeat(row+",", 2999) + row + "]"
	renders(t, rows, map[string]string{
		`.payload | .[].name = "x" | .[-1].name`:                "x",
		`.payload | .[].tags[:2] = ["x"] | .[-1].tags`:          `["x","c"]`,
		`.payload | .[].tags |= (.[:2] |= reverse) | .[0].tags`: `["b","a","c"]`,
		`.payload | (.[] | (.tags[0], .name)) |= "x" | .[-1]`:   `{"name":"x","tags":["x","b","c"]}`,
		`.payload | .[].state //= "new" | .[-1].state`:          "new",
		`.payload | .[1:] |= [] | length`:                       "1",
		`.payload | .[:1] |= empty | length`:                    "2999",
		`[] | .[range(20000)] = 1 | length`:                     "20000",
		`[1, 2, 3] | .[range(3):0] = [0]`:                       "[0,0,0,1,2,3]",
	})
}
