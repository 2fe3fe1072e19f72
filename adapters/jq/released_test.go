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
func TestRegexFlagsAndReservedNamesWork(t *testing.T) {
	renders(t, `"a ab a"`, map[string]string{
		`.payload | [scan("a|ab"; "l")]`:            `["a","ab","a"]`,
		`.payload | test("^ [[:alpha:] ]+ $"; "x")`: "true",
		`1 as $__loc__ | $__loc__`:                  "1",
	})
	if _, err := New().Filter(`test("\\Qa")`); err == nil || !strings.Contains(err.Error(), `\Q without \E`) {
		t.Errorf("a quotation without an end: %v", err)
	}
}
