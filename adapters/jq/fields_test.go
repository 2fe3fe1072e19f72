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
		`[to_entries[]] | map(.key)`: "", `to_entries[] as $e | $e.key`: "", `{key: .a} | .key`: "a",
		`.a as $p | $p.b`: "a", `(.a // {}).b`: "a", `.a // null | .b`: "a", `[.a] | map(.b)`: "a", `.a as {$b} | $b.c`: "a",
		`{a: .} | .a.b`: "a b", `[.][0].a`: "a", `. as $i | {$i} | .i.a`: "a i", `[.] as [$i] | $i.a`: "a",
		`.a |= .b | .c`: "a c", `.a += .b | .c`: "a b c", `.a[.b]`: "a b", `try .a catch 1 | .b`: "a", `.. | .a?`: "a",
		`if .a then .b end | .c`: "a b c", `if .a then .b else .c end | .d`: "a b c", `@sh "\(.a.b)"`: "a",
		`reduce .a[] as $x (0; . + $x.b)`: "a", `foreach . as $x (0; $x.a)`: "a", `def f($i): $i.a; f(.)`: "a",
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
