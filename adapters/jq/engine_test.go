package jq

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/tundish-go/tundish/ports"
)

// doc returns an item with that payload.
func doc(payload string) ports.Document {
	key := "k1"
	return ports.Document{ID: 7, Queue: "q", Key: &key, Payload: []byte(payload), CreatedAt: 1000, Now: 1700000000}
}

// render compiles and renders.
func render(t *testing.T, text, payload string) (string, error) {
	t.Helper()
	renderer, err := New().Template(text)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return renderer.Render(context.Background(), doc(payload))
}

// renders checks what templates give for one payload.
func renders(t *testing.T, payload string, want map[string]string) {
	t.Helper()
	for text, want := range want {
		if got, err := render(t, text, payload); err != nil || got != want {
			t.Errorf("%s:\n got  %s, %v\n want %s", text, got, err, want)
		}
	}
}

// Rules: PULL-1.2, PULL-1.3
func TestFirstTrueOutputEndsTheEvaluation(t *testing.T) {
	for text, want := range map[string]bool{
		".payload.v":                          false, // null
		".payload.n == 1":                     true,
		"false, null":                         false,
		"empty":                               false,
		"false, 0":                            true,
		`""`:                                  true,
		"[]":                                  true,
		"{}":                                  true,
		"(true, repeat(true))":                true,
		"true, error":                         true,
		`.payload.tags[] == "b"`:              true,
		`select(.payload.tags | length == 0)`: false,
		`.key == "k1" and .payload.n == 1`:    true,
		`.key == "k2" and error`:              false,
	} {
		m, err := New().Filter(text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		got, err := m.Match(context.Background(), doc(`{"n":1,"tags":["a","b"]}`))
		if err != nil || got != want {
			t.Errorf("%s: got %v, %v; want %v", text, got, err, want)
		}
	}
}

// Rules: PULL-2.2
func TestFilterErrorIsTheExpressionsOwn(t *testing.T) {
	for text, want := range map[string]string{
		`false, error("no such host")`: "no such host",
		`error({a:1})`:                 `{"a":1}`,
		`.payload.x | tonumber`:        "tonumber cannot be applied to: null",
		`.payload | .[0]`:              "object",
		`1 / 0`:                        "cannot divide",
	} {
		m, err := New().Filter(text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if ok, err := m.Match(context.Background(), doc(`{}`)); ok || err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, %v; want an error with %q", text, ok, err, want)
		}
	}
}

// Rules: PULL-8.2
func TestOutputsAreJoined(t *testing.T) {
	renders(t, `{"user":"mira","tags":["ci","main"],"n":1.50}`, map[string]string{
		`"\(.payload.user): \(.payload.n)"`: "mira: 1.50",
		`.payload.tags`:                     `["ci","main"]`,
		`.payload.tags[]`:                   "ci\nmain",
		`.id, .key, (.payload.tags | length > 0), {user: .payload.user}`: "7\nk1\ntrue\n{\"user\":\"mira\"}",
		`empty`:             "",
		`"", "", ""`:        "\n\n",
		`null`:              "null",
		`.`:                 `{"created_at":1000,"id":7,"key":"k1","payload":{"n":1.50,"tags":["ci","main"],"user":"mira"},"queue":"q"}`,
		`"/w==" | @base64d`: "\ufffd",
	})
}

// Rules: OBJ-1.4
func TestMissingKeyIsNull(t *testing.T) {
	renderer, err := New().Template(".key, has(\"key\")")
	if err != nil {
		t.Fatal(err)
	}
	got, err := renderer.Render(context.Background(), ports.Document{ID: 1, Queue: "q", Payload: []byte("1")})
	if err != nil || got != "null\ntrue" {
		t.Errorf("got %q, %v", got, err)
	}
}

// The item is all there is.
// Rules: PULL-15.2
func TestExpressionsSeeOnlyTheItem(t *testing.T) {
	for text, want := range map[string]struct {
		offset int
		reason string
	}{
		"env.HOME != null":               {0, "env is not allowed"},
		". | $ENV.PATH":                  {4, "$ENV is not allowed"},
		"input":                          {0, "input is not allowed"},
		"[inputs]":                       {1, "inputs is not allowed"},
		`"input" | halt`:                 {10, "halt is not allowed"},
		`"x" | halt_error`:               {6, "halt_error is not allowed"},
		`"x" | halt_error(1)`:            {6, "halt_error is not allowed"},
		"input_filename":                 {0, "input_filename is not allowed"},
		"input_line_number":              {0, "input_line_number is not allowed"},
		"get_search_list":                {0, "get_search_list is not allowed"},
		`"m" | modulemeta`:               {6, "modulemeta is not allowed"},
		"{$ENV}":                         {1, "$ENV is not allowed"},
		`import "m" as m; .`:             {0, "modules"},
		`include "m"; .`:                 {0, "modules"},
		`"\(1 + env)"`:                   {7, "env is not allowed"},
		"{a: $ENV}":                      {4, "$ENV is not allowed"},
		"def __size: 1; 2":               {4, "reserved"},
		"def f(__walk): 1; 2":            {6, "reserved"},
		"__size":                         {0, "unknown function __size/0"},
		`@foo "x"`:                       {0, "unknown format @foo"},
		`.payload | @yaml`:               {11, "unknown format @yaml"},
		`.payload | test("(")`:           {11, "no regular expression"},
		`.x | test("(?<!a)b")`:           {5, "no regular expression"},
		`.x | gsub("a"; "b"; "q")`:       {5, "not a valid flag"},
		"# env\n.a | no_such_function":   {11, "unknown function no_such_function/0"},
		".id | foo(1; 2)":                {6, "unknown function foo/2"},
		".id + $x":                       {6, "unknown variable $x"},
		"break $x":                       {6, "$x"},
		".a ==":                          {5, "too early"},
		".a = = 1":                       {5, `unexpected token "="`},
		"'x'":                            {0, "single quotes"},
		`"abc`:                           {4, "not closed"},
		"":                               {-1, "empty"},
		strings.Repeat(" ", 40000) + ".": {-1, "longer than 32 KiB"},
	} {
		for _, compile := range []func(string) error{
			func(s string) error { _, err := New().Filter(s); return err },
			func(s string) error { _, err := New().Template(s); return err },
			func(s string) error { _, err := New().KeySelector(s); return err },
		} {
			err := compile(text)
			fault, ok := errors.AsType[*ports.CompileError](err)
			if !ok || fault.Offset != want.offset || !strings.Contains(fault.Reason, want.reason) {
				t.Errorf("%.60q: got %v (%#v), want offset %d and %q", text, err, fault, want.offset, want.reason)
			}
		}
	}
}

// Names that the expression defines itself are its own; what prints is
// silent; time is the item's.
// Rules: PULL-15.3
func TestOwnDefinitionsDebugAndTimeAreAllowed(t *testing.T) {
	renders(t, `{"a":1}`, map[string]string{
		"def env: 5; env": "5",
		"def input: 1; def f(halt): halt; f(input)": "1",
		"def tojson: 9; .id | tojson":               "9",
		".payload | debug | stderr | .a":            "1",
		".payload | debug(\"x\") | .a":              "1",
		"now":                                       "1700000000",
		"now | todate":                              "2023-11-14T22:13:20Z",
		"have_literal_numbers":                      "true",
		`"A b" | test("a B"; "i"), test("ab")`:      "true\nfalse",
	})
}

// Rules: CMD-3.2
func TestCompileErrorShowsExpressionAndPosition(t *testing.T) {
	_, err := New().Filter(".payload | nope")
	want := "unknown function nope/0 at byte 12 in `.payload | nope`"
	if err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}

// Rules: PULL-14.6
func TestKeyComparisonIsFoundInAFilter(t *testing.T) {
	for text, want := range map[string]string{
		`.key == "a"`:                          "a",
		`"a" == .key`:                          "a",
		`(.key == "a")`:                        "a",
		`.key == "a" and .payload.x`:           "a",
		`.key == "a" and .id > 3 and .payload`: "a",
		`.key == "a" or .payload.x`:            "",
		`.payload.x and .key == "a"`:           "",
		`.key != "a"`:                          "",
		`.key == "\(.queue)"`:                  "",
		`.key == null`:                         "",
		`.payload.key == "a"`:                  "",
		`def f: 1; .key == "a"`:                "",
		`.key == "a" | not`:                    "",
		`.key == "a", true`:                    "",
	} {
		m, err := New().Filter(text)
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if key, ok := m.Key(); key != want || ok != (want != "") {
			t.Errorf("%s: got %q, %v; want %q", text, key, ok, want)
		}
	}
}

// Rules: PUB-3.11
func TestKeySelectorGivesAStringOrNoKey(t *testing.T) {
	for _, c := range []struct{ text, payload, want, failure string }{
		{".user.id", `{"user":{"id":"u1"}}`, "u1", ""},
		{`"\(.a)/\(.b)"`, `{"a":1,"b":2.50}`, "1/2.50", ""},
		{".missing", `{}`, "<none>", ""},
		{".n", `{"n":5}`, "5", ""},
		{".n", `{"n":12345678901234567890}`, "12345678901234567890", ""},
		{".n + 1", `{"n":5}`, "6", ""},
		{".n", `{"n":true}`, "", "the boolean true"},
		{".", `[1]`, "", "the array [1]"},
		{".[]", `["a","b"]`, "", "more than one"},
		{"empty", `1`, "", "nothing"},
		{"error(\"x\")", `1`, "", "x"},
		{"repeat(1)", `1`, "", "more than one"},
	} {
		s, err := New().KeySelector(c.text)
		if err != nil {
			t.Fatal(err)
		}
		key, err := s.Select(context.Background(), ports.Document{Payload: []byte(c.payload)})
		got := "<none>"
		if key != nil {
			got = *key
		}
		if c.failure != "" {
			if err == nil || !strings.Contains(err.Error(), c.failure) {
				t.Errorf("%s: got %q, %v; want an error with %q", c.text, got, err, c.failure)
			}
		} else if err != nil || got != c.want {
			t.Errorf("%s: got %q, %v; want %q", c.text, got, err, c.want)
		}
	}
}

// Compiling again is a look-up, and the memory is bounded.
func TestCompiledTextsAreCached(t *testing.T) {
	e := New()
	for i := range 2 * cacheSize {
		if _, err := e.Filter(fmt.Sprintf(".id == %d", i)); err != nil {
			t.Fatal(err)
		}
	}
	if len(e.programs) != cacheSize {
		t.Errorf("%d texts are remembered, want %d", len(e.programs), cacheSize)
	}
	first, _ := e.Filter(".id == 511")
	again, _ := e.Filter(".id == 511")
	if first != again {
		t.Error("the same text was compiled twice")
	}
}

// What an engine returns may be used by many goroutines at once.
func TestEngineIsSafeForConcurrentUse(t *testing.T) {
	e := New()
	var group sync.WaitGroup
	for range 8 {
		group.Go(func() {
			for range 50 {
				r, err := e.Template(`{a:{c:2,b:1},d:[1,[2]]} | del(.a.c) | .a.z = 1, (.d |= map(.)) | tojson`)
				if err != nil {
					t.Error(err)
					return
				}
				got, err := r.Render(context.Background(), doc(`{"x":1}`))
				if err != nil || got != "{\"a\":{\"b\":1,\"z\":1},\"d\":[1,[2]]}\n{\"a\":{\"b\":1},\"d\":[1,[2]]}" {
					t.Errorf("got %s, %v", got, err)
				}
			}
		})
	}
	group.Wait()
}
