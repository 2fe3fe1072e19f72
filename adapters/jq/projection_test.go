package jq

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

// Rules: PULL-14.13
func TestFilterDecodesOnlyWhatItCanRead(t *testing.T) {
	const whole = `{"a":{"x":1,"y":2},"b":[{"x":3}],"c":"a"}`
	const onlyA, onlyX = `{"a":{"x":1,"y":2}}`, `{"a":{"x":1}}`

	for filter, want := range map[string]string{
		`.key | test("k")`:                                     `{}`,
		`.payload.missing | length`:                            `{}`,
		`.payload.a != null`:                                   `{"a":{}}`,
		`.payload.a.x | IN(1, 2)`:                              onlyX,
		`now - .payload.a.x > 60`:                              onlyX,
		`.payload | (.missing // .a) as $v | $v.x`:             onlyX,
		`.payload.a | select(.x)`:                              onlyX,
		`.payload | if .missing then 1 end | .a.x`:             onlyX,
		`.payload as $v | .payload.a.x as $v | [$v]`:           onlyX,
		`.payload.a | .x, length`:                              onlyA,
		`.payload.a == .key`:                                   onlyA,
		`.payload.a[]`:                                         onlyA,
		`.payload.a as $v | 1 | {$v}`:                          onlyA,
		`.payload.a as $v | 1 | "\($v)"`:                       onlyA,
		`.payload.b[0].x`:                                      `{"b":[{"x":3}]}`,
		`.payload.a[.payload.c]`:                               whole,
		`.payload | has("a")`:                                  whole,
		`.payload as {a: $v} | $v`:                             whole,
		`.payload.a.x = 1`:                                     whole,
		`.. | numbers`:                                         whole,
		`def not: length > 2; .payload | not`:                  whole,
		`.payload.c.x | "c is not an object" | ascii_downcase`: whole,
	} {
		p, err := compile(filter)
		if err != nil {
			t.Fatal(err)
		}

		got := whole
		if p.projection != nil {
			got = string(p.projection.apply([]byte(whole)))
		}
		if got != want {
			t.Errorf("%s decodes %s, want %s", filter, got, want)
		}
	}
}

func TestProjectionOfVeryManyFieldsLosesNone(t *testing.T) {
	var paths []string
	for i := range 2 * maxProjectedFields {
		paths = append(paths, fmt.Sprintf(".payload.a.f%d", i))
	}
	p, err := compile(strings.Join(paths, " // "))
	if err != nil {
		t.Fatal(err)
	}

	for i := range paths {
		matched, err := p.Match(t.Context(), doc(fmt.Sprintf(`{"a":{"f%d":true}}`, i)))
		if err != nil || !matched {
			t.Fatalf("field %d: matched is %v, and the error %v", i, matched, err)
		}
	}
}

// Rules: PULL-14.13
func TestProjectionChangesNoResultOrError(t *testing.T) {
	const filters, payloadsEach = 1500, 12
	random := rand.New(rand.NewPCG(1, 2))

	shortened := 0
	for range filters {
		// With error, the whole value becomes visible, and not only its truth.
		ending := oneOf(random, "", " | error", " | tojson | error")
		filter := ".payload | .a as $v | .b as $w | " + generateFilter(random, 3) + ending
		p, err := compile(filter)
		if err != nil {
			t.Fatalf("%s: %v", filter, err)
		}
		if p.projection == nil {
			continue
		}

		unprojected := byEngine(t, filter)
		for range payloadsEach {
			item := doc(generateObject(random, 3))
			got := fmt.Sprint(p.Match(t.Context(), item))
			want := fmt.Sprint(unprojected.Match(t.Context(), item))
			if got != want {
				t.Fatalf("%s on %s gives %s, but %s with the whole payload", filter, item.Payload, got, want)
			}
			if len(p.projection.apply(item.Payload)) < len(item.Payload) {
				shortened++
			}
		}
	}

	if shortened < filters*payloadsEach/5 {
		t.Errorf("only %d payloads were shortened", shortened)
	}
}

func oneOf(random *rand.Rand, choices ...string) string { return choices[random.IntN(len(choices))] }

// generateFilter returns an expression that may use the variables $v and $w.
func generateFilter(random *rand.Rand, depth int) string {
	if depth == 0 || random.IntN(5) == 0 {
		return oneOf(random, ".", ".a", ".b", ".c", ".a.b", ".b.a?", `."c".a`, `.["a"].c`, `."a\"b"`, "$v", "$w", "$v.a", "$w.c",
			"null", "false", "1", `"a"`, "[]", "empty", "not")
	}

	// Each E stands for another expression.
	form := oneOf(random, "E | E", "E, E", "E // E", "E and E", "E or E", "E == E", "E < E", "E != null", `"a" >= E`, "E + E", "E - E", "E * E",
		"E as $v | E", "E as $w | E", "select(E)", "[E]", "E.a", "E.b?", "E?", "E[]", "E[0]?", "E[E]", "E[E:]", `E."\(E)"`,
		"if E then E end", "if E then E else E end", "if E then E elif E then E else E end")
	if random.IntN(4) == 0 {
		form = "E | " + oneOf(random, "length", "keys", `has("c")`, "..", "-E", "{a}", "{$v}", "{$w: E}", "{a: E}", `"\(E)"`, "@json",
			"try E catch .", "E as {a: $v} | E", "E as [$v] ?// $v | E", "reduce E as $v (E; E)", "foreach E as $w (E; E)",
			".a = E", ".b |= E", "del(.a)", "path(E)", "any(E; E)", "IN(E)", "label $out | E, break $out")
	}

	var filter strings.Builder
	for i, part := range strings.Split(form, "E") {
		if i > 0 {
			filter.WriteString("(" + generateFilter(random, depth-1) + ")")
		}
		filter.WriteString(part)
	}
	return filter.String()
}

// generateObject returns compact JSON, in which some names are repeated or escaped.
func generateObject(random *rand.Rand, depth int) string {
	names := []string{"a", "b", "c", "d"}
	if random.IntN(6) == 0 {
		names = append(names, oneOf(random, "a", "b", "d", `\u0061`, `a\"b`, `\\`, ""))
	}
	random.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })

	var members []string
	for _, name := range names[random.IntN(2):] {
		value := oneOf(random, "null", "null", "false", "true", "1", "1.50", `"a"`, `"}\",\\"`, "{}", `[{"a":1},"]"]`)
		if depth > 1 && random.IntN(4) > 0 {
			value = generateObject(random, depth-1)
		}
		members = append(members, `"`+name+`":`+value)
	}
	return "{" + strings.Join(members, ",") + "}"
}
