package jq

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

// Rules: VIEW-2.2
func TestInputFieldsLeavesOutTheFieldsOfOtherValues(t *testing.T) {
	for text, want := range map[string]string{
		`.a.b`: "a", `.["a"], ."b"`: "a b", `{a, "b", c: .d}`: "a b d", `"\(.a) .b" # .c`: "a",
		`select(.a) | .b | .c`: "a b", `.a[] | {b}`: "a", `has("a")`: "a", `[.] | map(.a)`: "a",
		`. as $i | .a | $i.b`: "a b", `.a as $x | .b`: "a b", `. as {$a, b: $c} | 1`: "a b",
		`def f: .a; .b | .c`: "a b", `select(.a).b`: "a b", `.`: "",
		`to_entries[] | .key`: "", `to_entries | map(.key)`: "", `with_entries(select(.key))`: "",
	} {
		p, err := compile(text)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(slices.Sorted(maps.Keys(p.InputFields())), " "); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
