package jq

import (
	"context"
	"testing"

	"github.com/itchyny/gojq"
	"pgregory.net/rapid"
)

// Numbers keep the text that they were published with; integers of any size are exact.
// Rules: PULL-15.10
func TestNumbersKeepTheirDigits(t *testing.T) {
	const payload = `{"a":1.50,"b":1E2,"c":123456789012345678901234567890,"d":-0,"e":1e400,"f":0.10,"g":9223372036854775809}`
	renders(t, payload, map[string]string{
		".payload, .payload | objects":    payload + "\n" + payload,
		".payload | map(.)":               `[1.50,1E2,123456789012345678901234567890,-0,1e400,0.10,9223372036854775809]`,
		`"\(.payload.a)" | .`:             "1.50",
		".payload | [.[]] | @csv":         `1.50,1E2,123456789012345678901234567890,-0,1e400,0.10,9223372036854775809`,
		"[.payload.c, .payload.b] | sort": `[1E2,123456789012345678901234567890]`,
		".payload.a == 1.5":               "true",
		".payload.b == 100":               "true",
		".payload.c + 1":                  "123456789012345678901234567891",
		".payload.g - 1":                  "9223372036854775808",
		"9223372036854775807 + 1":         "9223372036854775808",
		"3037000500 * 3037000500":         "9223372037000250000",
		"7 / 2, 6 / 2, -7 % 3, 5 - 8":     "3.5\n3\n-1\n-3",
		"[nan, infinite, -infinite]":      "[null,1.7976931348623157e+308,-1.7976931348623157e+308]",
	})
}

// The guards in front of operators, updates, indexes and functions change no answer.
// Rules: PULL-15.1
func TestGuardsChangeNoResult(t *testing.T) {
	renders(t, `{"arr":[3,1,2,{"k":"v"}],"s":"hello world","z":1}`, map[string]string{
		".payload.arr | .[1:3] = [\"x\"]":                                           `[3,"x",{"k":"v"}]`,
		".payload.arr | .[-1] = 0":                                                  "[3,1,2,0]",
		".payload.arr | del(.[0, 2])":                                               `[1,{"k":"v"}]`,
		".payload.arr | del(.[1:3])":                                                `[3,{"k":"v"}]`,
		".payload.arr | .[] |= empty":                                               "[]",
		".payload.arr | (.[] | numbers) |= . * 2":                                   `[6,2,4,{"k":"v"}]`,
		"null | .a[1].b = 1":                                                        `{"a":[null,{"b":1}]}`,
		"{a: null} | .a //= 3":                                                      `{"a":3}`,
		"[1, 2] | .[5] |= 3":                                                        "[1,2,null,null,null,3]",
		". as $old | (.payload.z = 9) | [.payload.z, $old.payload.z]":               "[9,1]",
		"{a: 1} | (.a, .b) = (2, 3) | tojson":                                       "{\"a\":2,\"b\":2}\n{\"a\":3,\"b\":3}",
		".payload.z as $x | [1, 2] | map(. += $x)":                                  "[2,3]",
		"{} | .a += 1 | .b = 6 | .b -= 1 | .b *= 2 | .b /= 4 | .b %= 2":             `{"a":1,"b":0}`,
		"[(1, 2) + (10, 20)]":                                                       "[11,12,21,22]",
		"[(1, 2) as $x | ($x, 3) == (1, 3)]":                                        "[true,false,false,true,false,false,false,true]",
		"[.payload.arr[1:][0], (.payload.arr | .[.[1]])]":                           "[1,1]",
		"[.payload.arr[]?.k?]":                                                      `["v"]`,
		"[path(..)] | length":                                                       "14",
		".payload | [paths(type == \"number\")] | .[:2]":                            `[["arr",0],["arr",1]]`,
		".payload | pick(.s, .z)":                                                   `{"s":"hello world","z":1}`,
		".payload | fromstream(tostream)":                                           `{"arr":[3,1,2,{"k":"v"}],"s":"hello world","z":1}`,
		"[fromstream((1, [2]) | tostream)]":                                         "[1,[2]]",
		"[[1, 2], [3]] | transpose, [combinations]":                                 "[[1,3],[2,null]]\n[[1,3],[2,3]]",
		"INDEX({id: 3}, {id: 1}; .id)":                                              `{"1":{"id":1},"3":{"id":3}}`,
		".payload.arr | [.[:3] | sort_by(-.), min_by(.), max_by(.)]":                "[[3,2,1],1,3]",
		".payload.arr[0] | IN(1, 3), IN(4)":                                         "true\nfalse",
		"try error({b: 1}) catch .b, (try (1 | error) catch .)":                     "1\n1",
		"[[1, {k: {x: 2}}, {k: 3}] | .[].k?.x?], ({a: {b: 1}, i: \"b\"} | .a[.i]?)": "[2]\n1",
		"@json \"v=\\(.payload.arr[3])\", (.payload.s | @base64)":                   "v={\"k\":\"v\"}\naGVsbG8gd29ybGQ=",
		`.payload.s | [match("(?<a>o)"; "g").offset], [scan("l+")], [splits(" ")], sub("(?<x>h)"; "\(.x | ascii_upcase)i")`: "[4,7]\n[\"ll\",\"l\"]\n[\"hello\",\"world\"]\nHiello world",
		`.payload.s | [match("é?"; "g").length] | length`:                                                                   "12",
		`"añb" | match("b"), capture("(?<l>.)b"), test("Ñ"; "i")`:                                                           "{\"captures\":[],\"length\":1,\"offset\":2,\"string\":\"b\"}\n{\"l\":\"ñ\"}\ntrue",
		`"aXbxc a" | [match(["x", "gi"]).offset], split("x"; "i"), gsub("^a|\\ba"; "-"), gsub(""; "."; "p")`:                "[1,3]\n[\"a\",\"b\",\"c a\"]\n-Xbxc -\n.a.X.b.x.c. .a.",
		`"ab" | sub("b"; "1", "2")`: "a1\na2",
	})
}

// An expression that returns its input changes no JSON.
// Rules: PULL-15.10
func TestAnyJSONPassesUnchanged(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		payload := payloadText(4).Draw(t, "payload")
		for _, text := range []string{"[.payload]", "[.payload] | walk(.)", "[.payload] | .. |= .", "[.payload] | tojson | fromjson",
			"[.payload] | fromstream(tostream)", "[.payload] | tojson", `"\([.payload])"`} {
			got, err := byEngine(t, text).Render(context.Background(), doc(payload))
			if err != nil || got != "["+payload+"]" {
				t.Fatalf("%s of %s gave %s, %v", text, payload, got, err)
			}
		}
	})
}

// An operator's function in the prelude is found by the name of its constant.
// Rules: PULL-15.4
func TestOperatorsHaveGuards(t *testing.T) {
	for op := gojq.OpAdd; op <= gojq.OpUpdateAlt; op++ {
		free := op == gojq.OpAnd || op == gojq.OpOr || op == gojq.OpAlt
		q, err := gojq.Parse(".a " + op.String() + " .b")
		if err != nil {
			t.Fatal(err)
		}
		if q, err = instrument(q, unknownSyntax{}); err != nil || (q.Op == 0) == free {
			t.Errorf("%s is guarded: %v, %v", op, q.Op == 0, err)
		}
	}
}

// gojq has corrected these constructs, and the guards around them must not undo that.
// Rules: PULL-15.1
func TestRareConstructsWorkAsInJQ(t *testing.T) {
	renders(t, `{"price":1.50,"name":"b","flags":{"b":true}}`, map[string]string{
		`.payload | .price + .missing, .missing + .price`:      "1.50\n1.50",
		`.payload | .flags[.name]?`:                            "true",
		`.payload.flags.b | contains(false)`:                   "false",
		`def tostring: "mine"; "\(.payload.price)"`:            "1.50",
		`"a\u0000" | @html`:                                    `a\0`,
		`[label $a | (label $a | 1), 2, break $a, 3]`:          "[1,2]",
		`1 + (label $a | 2), (3 | 1 + (label $a | .))`:         "3\n4",
		`{a: 1, b: 2} | del(foreach ["a"] as [$k] (.; .[$k]))`: `{"b":2}`,
		`[1, 2] | try delpaths([[0], ["k"]]) catch "refused"`:  "refused",
	})
}
