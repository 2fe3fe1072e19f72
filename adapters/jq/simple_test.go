package jq

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/itchyny/gojq"
	"pgregory.net/rapid"

	"github.com/tundish-go/tundish/ports"
)

// failer is a *testing.T or a *rapid.T.
type failer interface {
	Helper()
	Fatalf(string, ...any)
}

// byEngine compiles a text so that the engine answers all of it.
func byEngine(t failer, text string) *program {
	t.Helper()
	p, err := compile(text)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	p.simpleFilter, p.simpleTemplate, p.simpleQuery = nil, nil, nil
	p.projection = nil
	return p
}

// bothWays answers a simple filter from the text, where that is possible, and by the
// engine, and requires one answer.
func bothWays(t failer, text string, item ports.Document) (quick bool) {
	t.Helper()
	p, err := compile(text)
	if err != nil || p.simpleFilter == nil {
		t.Fatalf("%s is not simple: %v", text, err)
	}
	got, quick := p.simpleFilter.match(context.Background(), &item)
	if want, err := byEngine(t, text).Match(context.Background(), item); quick && (err != nil || got != want) {
		t.Fatalf("%s on %s: %v, the engine says %v, %v", text, item.Payload, got, want, err)
	}
	return quick
}

// What is answered from the stored text.
// Rules: PULL-14.7
func TestSimpleFiltersAreRecognized(t *testing.T) {
	for text, want := range map[string]bool{
		`.payload.action == "closed"`:                              true,
		`"closed" != .payload.action`:                              true,
		`.payload["a"]."b".c == null`:                              true,
		`.["payload"].a == -1`:                                     true,
		`(.queue == "q") and ((.id >= 3) or .payload.draft) | not`: true,
		`.payload.draft | not`:                                     true,
		`.payload | .action == "closed" and (.merged | not)`:       true,
		`.payload.action | . == "closed"`:                          true,
		`. | .payload`:                                             true,
		`select(.payload.n < 10)`:                                  true,
		`.created_at > 5 and .key == "k"`:                          true,
		`.payload.a and (.payload.b | not) or false == .payload`:   true,
		`.payload.a == 1.5`:                                        true,
		`.payload.a > true and .payload.b <= "m"`:                  true,
		`.`:                              false,
		`not`:                            false,
		`true`:                           false,
		`1 == 1`:                         false,
		`.other`:                         false,
		`.key.x`:                         false,
		`.payload.a?`:                    false,
		`.payload[0]`:                    false,
		`.payload.a[]`:                   false,
		`.payload.a == .payload.b`:       false,
		`.payload.a == [1]`:              false,
		`.payload["a\(1)"]`:              false,
		`.payload as $x | .payload.a`:    false,
		`.payload | select(.a == null)`:  false,
		`.payload.a // false`:            false,
		`.payload.a, .payload.b`:         false,
		`.payload.a |= 1`:                false,
		`[.payload.a] | not`:             false,
		`.payload.a == @text "x"`:        false,
		`def not: true; .payload | not`:  false,
		`.payload.a | debug | not`:       false,
		`.payload.a == "x" or (.b | .c)`: false,
		strings.Repeat(".payload.a or ", maxConditions) + ".payload.a": false,
		".payload" + strings.Repeat(".a", maxFields-1):                 true,
		".payload" + strings.Repeat(".a", maxFields):                   false,
	} {
		p, err := compile(text)
		if got := err == nil && p.simpleFilter != nil; got != want {
			t.Errorf("%s: %v, %v; want %v", text, got, err, want)
		}
	}
}

// A simple filter is answered as the engine would, or not at all.
// Rules: PULL-14.7
func TestSimpleFilterLeavesDoubtfulCasesToTheEngine(t *testing.T) {
	for payload, quick := range map[string]bool{
		`{"a":{"b":"x"}}`: true, `{"a":{"b":"x","c":[1,{"a":{}}]},"c":0}`: true, `null`: true, `{}`: true, `{"a":null}`: true,
		`{"a":{"b":null}}`: true, `{"a":{"b":"\u0078\n"}}`: true, `{"a":{"b":1.5e3}}`: true, `{"é":"日","c":false}`: true,
		`{"x":[],"y":{},"z":[[],{}],"c":-0.5}`: true, `{"x":"\\\"\/\b\f\n\r\t\u00e9","c":1}`: true, `{"x":1,"x":2}`: true,
		`{"a":1}`: false, `{"a":"b"}`: false, `{"a":[]}`: false, `[]`: false, `1`: false, `"a"`: false, `true`: false,
		`{"a":{},"a":{"b":"x"}}`: false, `{"c":1,"c":null}`: false, `{"\u0061":{"b":"x"}}`: false,
		// what is cut does not make it look further
		``: false, `{`: false, `{"c"`: false, `{"c":`: false, `{"a":{"b":"x`: false, `{"a":{"b":"x\`: false, `{"a":{`: false, `{"c":[`: false, `{"c":1}2`: false,
	} {
		if got := bothWays(t, `.payload.a.b == "x" or .payload.c`, doc(payload)); got != quick {
			t.Errorf("%s: quick is %v, want %v", payload, got, quick)
		}
	}
}

// A filter that asks for other fields alone does not look at the payload.
// Rules: PULL-14.7
func TestFilterOnOtherFieldsReadsNoPayload(t *testing.T) {
	broken, keyless := doc("{broken"), ports.Document{ID: 1, Queue: "q", Payload: []byte("1")}
	for text, want := range map[string][2]bool{
		`.key == "k1"`: {true, false}, `.key`: {true, false}, `(.id < 3 | not) and .queue != "x"`: {true, false}, `.created_at`: {true, true},
		`.key == null`: {false, true}, `.key < "a"`: {false, true}, `.key == "null"`: {false, false}, `.key | not`: {false, true},
		`select(.key == "k1")`: {true, false},
	} {
		m, err := New().Filter(text)
		if err != nil {
			t.Fatal(err)
		}
		for i, item := range []ports.Document{broken, keyless} {
			if got, err := m.Match(t.Context(), item); got != want[i] || err != nil {
				t.Errorf("%s: %v, %v, want %v", text, got, err, want[i])
			}
		}
	}
}

// What is simple ends with its context as well.
// Rules: PULL-11.3
func TestContextEndsSimpleExpressions(t *testing.T) {
	cause := errors.New("out of time")
	ctx, cancel := context.WithCancelCause(context.Background())
	cancel(cause)
	p, err := compile(".payload.a")
	if err != nil {
		t.Fatal(err)
	}
	if matched, err := p.Match(ctx, doc(`{"a":1}`)); matched || !errors.Is(err, cause) {
		t.Errorf("got %v, %v", matched, err)
	}
	if text, err := p.Render(ctx, doc(`{"a":1}`)); text != "" || !errors.Is(err, cause) {
		t.Errorf("got %q, %v", text, err)
	}
}

// filterText draws simple filters that fit drawn payloads.
func filterText(depth int) *rapid.Generator[string] {
	path := rapid.Custom(func(t *rapid.T) string {
		text := rapid.SampledFrom([]string{".payload", ".payload", ".payload", ".payload", ".key", ".id", ".queue", ".created_at"}).Draw(t, "field")
		if text == ".payload" {
			text += strings.Join(rapid.SliceOfN(rapid.SampledFrom([]string{".a", ".b", `["b"]`, `."c d"`, `["é"]`}), 0, 3).Draw(t, "steps"), "")
		}
		return text
	})
	literal := rapid.SampledFrom([]string{"null", "true", "false", "0", "-0", "1", "-7", "1.0", "1000", "123456789012345678901", `""`, `"a"`, `"k1"`, `"é\n"`, `"\u007f"`, `"b\\"`})
	operator := rapid.SampledFrom([]string{" == ", " == ", " != ", " < ", " <= ", " > ", " >= "})
	leaf := rapid.OneOf(path, rapid.Custom(func(t *rapid.T) string {
		return path.Draw(t, "path") + operator.Draw(t, "operator") + literal.Draw(t, "literal")
	}), rapid.Custom(func(t *rapid.T) string {
		return literal.Draw(t, "literal") + rapid.SampledFrom([]string{" == ", " != "}).Draw(t, "operator") + path.Draw(t, "path")
	}))
	if depth == 0 {
		return leaf
	}
	inner := filterText(depth - 1)
	return rapid.OneOf(leaf, rapid.Custom(func(t *rapid.T) string { return "(" + inner.Draw(t, "turned") + " | not)" }),
		rapid.Custom(func(t *rapid.T) string {
			return "(" + inner.Draw(t, "left") + ")" + rapid.SampledFrom([]string{" and ", " or "}).Draw(t, "join") + "(" + inner.Draw(t, "right") + ")"
		}),
		rapid.Custom(func(t *rapid.T) string {
			return "(.payload | .a" + operator.Draw(t, "operator") + literal.Draw(t, "literal") + " or (.b | not))"
		}))
}

// payloadText draws stored payloads, whose names are sorted, as the engine prints them.
func payloadText(depth int) *rapid.Generator[string] {
	scalar := rapid.SampledFrom([]string{"null", "true", "false", "0", "-0", "1", "1.50", "7e0", "-7", "1E400", "123456789012345678901",
		`"a"`, `"k1"`, `""`, `"\u0001\b\f\n\r\t\"\\"`, `"é\n😀<>&"`, `"b\\"`, "[]", "{}"})
	if depth == 0 {
		return scalar
	}
	inner := payloadText(depth - 1)
	return rapid.OneOf(scalar, rapid.Custom(func(t *rapid.T) string {
		return "[" + strings.Join(rapid.SliceOfN(inner, 0, 3).Draw(t, "elements"), ",") + "]"
	}), rapid.Custom(func(t *rapid.T) string {
		var fields []string
		for _, name := range []string{"a", "b", "c d", "x_1", "é"} {
			if rapid.Bool().Draw(t, name) {
				fields = append(fields, `"`+name+`":`+inner.Draw(t, "value"))
			}
		}
		return "{" + strings.Join(fields, ",") + "}"
	}))
}

// Random filters on random payloads.
// Rules: PULL-14.7
func TestSimpleFiltersEqualTheEngine(t *testing.T) {
	quick := 0
	rapid.Check(t, func(t *rapid.T) {
		text := filterText(3).Draw(t, "filter")
		if rapid.IntRange(0, 4).Draw(t, "select") == 0 {
			text = "select(" + text + ")"
		}
		if bothWays(t, text, doc(payloadText(3).Draw(t, "payload"))) {
			quick++
		}
	})
	if quick == 0 {
		t.Error("no filter was answered")
	}
}

// What is simple is not compiled for the engine before it is needed. Many may
// find at once that it is.
// Rules: PULL-14.8
func TestSimpleTextsCompileWhenNeeded(t *testing.T) {
	p, err := compile(`.payload.a == 1`)
	if err != nil {
		t.Fatal(err)
	}
	compiled := false
	tree := p.guardedTree
	p.guardedTree = sync.OnceValues(func() (*gojq.Query, error) { compiled = true; return tree() })
	if got, err := p.Match(t.Context(), doc(`{"a":1}`)); err != nil || !got || compiled {
		t.Errorf("%v, %v, compiled: %v", got, err, compiled)
	}
	var group sync.WaitGroup
	for range 8 {
		group.Go(func() {
			for payload, want := range map[string]bool{`{"a":1}`: true, `{"a":2,"a":1.0}`: true, `{"a":1,"a":2.5}`: false} {
				if got, err := p.Match(t.Context(), doc(payload)); err != nil || got != want {
					t.Errorf("%s: %v, %v", payload, got, err)
				}
			}
		})
	}
	if group.Wait(); !compiled {
		t.Error("the engine was not asked")
	}
}

// A template of paths copies the stored text, with the order of its names and
// the digits of its numbers.
// Rules: PULL-15.10
func TestPathsAreCopied(t *testing.T) {
	const payload = `{"z":{"b":1.50,"a":[1e400,-0,"x\n\"é\\"],"n":null,"t":true},"s":"tab\tend","o":{},"":1}`
	want := map[string]string{
		".payload": payload, ".payload.z.b": "1.50", ".payload.z.a": `[1e400,-0,"x\n\"é\\"]`, ".payload.s": "tab\tend",
		".payload.missing.deeper": "null", ".payload.z.n.x": "null", ".payload.o": "{}", `.payload["z"]."t"`: "true",
		".id": "7", ".key": "k1", ".queue": "q", ".created_at": "1000",
		`"\(.payload.s)/\(.payload.z.t)/\(.payload.missing)"`: "tab\tend/true/null",
		`("[\(.queue)#\(.id)] \(.key): \((.payload.z))")`:     `[q#7] k1: {"b":1.50,"a":[1e400,-0,"x\n\"é\\"],"n":null,"t":true}`,
	}
	renders(t, payload, want)
	for text := range want {
		if p, err := compile(text); err != nil || p.simpleTemplate == nil {
			t.Errorf("%s is not copied: %v", text, err)
		}
	}
	for _, text := range []string{".payload?", ".payload[0]", ".payload | .a", ".", `@json "\(.payload)"`, ".payload // 1", "[.payload]"} {
		if p, err := compile(text); err != nil || p.simpleTemplate != nil {
			t.Errorf("%s is copied: %v", text, err)
		}
	}
	for _, text := range []string{".payload.s.x", ".payload.z.a.x", ".id.x"} { // an error of the engine
		if got, err := render(t, text, payload); err == nil {
			t.Errorf("%s gives %s", text, got)
		}
	}
}

// PULL-8: what is copied has the same bound.
// Rules: PULL-15.5
func TestCopiesAreBounded(t *testing.T) {
	for _, text := range []string{".payload.a", `"\(.payload.a)\(.payload.b)"`, ".payload"} {
		got, err := render(t, text, `{"a":"`+strings.Repeat("x", 1<<20)+`","b":"y"}`)
		if (err == nil) != (text == ".payload.a") {
			t.Errorf("%s: %d bytes, %v", text, len(got), err)
		}
	}
}

// Random paths into random payloads.
// Rules: PULL-15.10
func TestCopiesEqualTheEngine(t *testing.T) {
	path := rapid.Custom(func(t *rapid.T) string {
		return rapid.SampledFrom([]string{".payload", ".payload", ".payload", ".key", ".id"}).Draw(t, "field") +
			strings.Join(rapid.SliceOfN(rapid.SampledFrom([]string{".a", ".b", ".x_1"}), 0, 3).Draw(t, "steps"), "")
	})
	rapid.Check(t, func(t *rapid.T) {
		stored, err := jsontext.AppendFormat(nil, []byte(payloadText(3).Draw(t, "payload")))
		if err != nil {
			t.Fatal(err)
		}
		text := path.Draw(t, "path")
		if rapid.Bool().Draw(t, "interpolate") {
			text = `"<\(` + text + `)> \(` + path.Draw(t, "second") + `)"`
		}
		p, err := compile(text)
		if err != nil {
			t.Fatal(err)
		}
		got, gotErr := p.Render(context.Background(), doc(string(stored)))
		want, wantErr := byEngine(t, text).Render(context.Background(), doc(string(stored)))
		if got != want || (gotErr == nil) != (wantErr == nil) {
			t.Fatalf("%s on %s:\n copied  %q, %v\n engine  %q, %v", text, stored, got, gotErr, want, wantErr)
		}
	})
}

// BenchmarkFilters asks filters about an item of 200 bytes, in both ways.
func BenchmarkFilters(b *testing.B) {
	item := doc(`{"action":"opened","number":1234,"repository":{"name":"tundish","private":false,"stars":12},` +
		`"sender":{"login":"mira","id":77},"labels":["bug","ci"],"text":"a short line of text that says something"}`)
	for _, text := range []string{`.payload.action == "closed"`, `.payload.sender.login == "bot" and (.payload.repository.private | not)`, `.key == "k2"`} {
		p, err := compile(text)
		if err != nil {
			b.Fatal(err)
		}
		for name, p := range map[string]*program{"text": p, "engine": byEngine(b, text)} {
			b.Run(name+"/"+text, func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					if _, err := p.Match(context.Background(), item); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}

// BenchmarkCompile compiles a simple filter and one that is not.
func BenchmarkCompile(b *testing.B) {
	for _, text := range []string{`.payload.action == "closed"`, `.payload.action | test("closed")`, `.payload.number % 20 != 0`} {
		b.Run(text, func(b *testing.B) {
			for b.Loop() {
				if _, err := compile(text); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
