package jq

import (
	"strings"
	"testing"
)

// Databases of the release 51aabd1 may have these. The answers are those of that release.
// Rules: PULL-15.1
func TestReleasedExpressionsKeepTheirResults(t *testing.T) {
	renders(t, `"ab a#"`, map[string]string{
		`.payload | test("a b # comment"; "x")`:                   "true",
		`.payload | [scan("b\\ a [ #]"; "x")]`:                    `["b a#"]`,
		`"x" as $flags | .payload | test("a b"; $flags)`:          "true",
		`.payload | [match("b*"; "n").offset]`:                    "[1]",
		`.payload | test("z*"; "n")`:                              "false",
		`.payload | gsub("a*"; "-"; "n")`:                         "-b -#",
		`.payload | match("a|ab"; "l").string`:                    "ab",
		`.payload | test(["a"])`:                                  "true",
		`.payload | test("^\\p{L}{2,10} ")`:                       "true",
		`.payload | gsub("a"; empty)`:                             "ab a#",
		`.payload | [gsub("a"; "1", "2", null)]`:                  `["1b 1#","2b 2#","b #"]`,
		`{$__loc__}`:                                              `{"__loc__":{"file":"<top-level>","line":1}}`,
		"# $__loc__\n\"$__loc__ \\($__loc__.line)\"":              "$__loc__ 2",
		"[$__loc__.line,\n$__loc__.line]":                         "[1,2]",
		`[1 | lgamma_r], [-0.5, -1.5 | lgamma_r[1]]`:              "[[0,1]]\n[-1,1]",
		`{a: {b: 1}} | [pick(.a, .a.c), .]`:                       `[{"a":{"b":1,"c":null}},{"a":{"b":1}}]`,
		`[[1], 2, 3] | [pick(.[2], .[0][0], .[0], .[0][1]), .]`:   "[[[1,null],null,3],[[1],2,3]]",
		`[1, 2, 3] | pick(.[:2]), pick(empty), (false | pick(.))`: "[1,2]\nnull\nfalse",
	})
	renders(t, "["+strings.Repeat(`{"id":1,"n":2},`, 2999)+`{"id":3,"n":4}]`, map[string]string{
		`.payload | pick(.[].id) | [length, last]`:            `[3000,{"id":3}]`,
		`.payload | [getpath(range(3000) | [., "n"])] | last`: "4",
	})
}

// Rules: PULL-15.1
func TestOrdinaryRemaindersAreCheap(t *testing.T) {
	renders(t, `{"a":7,"b":4}`, map[string]string{
		`last(range(50000) | fmod(.; 2))`:                            "1",
		`.payload | [fmod(.a; .b), remainder(.a; .b), drem(.a; .b)]`: "[3,-1,-1]",
		`[fmod(7, 8; 4, 5)]`:                                         "[3,0,2,3]",
		`def fmod(a; b): a + b; fmod(7; 4)`:                          "11",
	})
}

// Rules: PULL-15.1
func TestValueParametersCanBeCalledAsFilters(t *testing.T) {
	renders(t, `{"a":1}`, map[string]string{
		`def f($a): [$a, a]; f(1, 2)`:               "[1,1,2]\n[2,1,2]",
		`def f($a; $b): [$a, $b, b]; f(1, 2; 3, 4)`: "[1,3,3,4]\n[1,4,3,4]\n[2,3,3,4]\n[2,4,3,4]",
		`def f($a; a): [$a, a]; f(1; 2)`:            "[1,2]",
		`def f($a): def g: a; g; f(1)`:              "1",
		`def f($env): env; f(1)`:                    "1",
		`def f($length): length; f(9)`:              "9",
		`def f($a): .[a]; .payload | f("a") = 2`:    `{"a":2}`,
	})
}

// Rules: PULL-15.1
func TestFormatsEscapeWhatIsInterpolated(t *testing.T) {
	renders(t, `"a b; <c>"`, map[string]string{
		`@sh "echo \(.payload)"`:       "echo 'a b; <c>'",
		`@html "<b>\(.payload)</b>"`:   "<b>a b; &lt;c&gt;</b>",
		`(@uri "?q=\(.payload)")`:      "?q=a%20b%3B%20%3Cc%3E",
		`"<\(@json "\(.payload)")>"`:   `<"a b; <c>">`,
		`{@html "<\(.payload)": 1}`:    `{"<a b; &lt;c&gt;":1}`,
		`{"'7'": 1} | .[@sh "\("7")"]`: "1",
		`@html "<b>"`:                  "<b>",
	})
	for _, text := range []string{`@base32`, `@base32 "\(.id)"`, `{@base32 "\(.id)": 1}`} {
		if _, err := New().Template(text); err == nil || !strings.Contains(err.Error(), "unknown format @base32") {
			t.Errorf("%s: got %v, want an unknown format", text, err)
		}
	}
}

// Rules: PULL-15.1
func TestRegexFlagsAndReservedNamesWork(t *testing.T) {
	renders(t, `"a ab a"`, map[string]string{
		`.payload | [scan("a|ab"; "l")]`:            `["a","ab","a"]`,
		`.payload | test("^ [[:alpha:] ]+ $"; "x")`: "true",
		`.payload | capture("(?<x>a)|(?<x>z)").x`:   "a",
		`1 as $__loc__ | $__loc__`:                  "1",
	})
	if _, err := New().Filter(`test("\\Qa")`); err == nil || !strings.Contains(err.Error(), `\Q without \E`) {
		t.Errorf("a quotation without an end: %v", err)
	}
}
