package rpc

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain"
)

// Rules: MCP-3.2
func TestDocumentThatAHostMayNotParseBecomesAString(t *testing.T) {
	nested := func(levels int) string { return strings.Repeat("[", levels) + strings.Repeat("]", levels) }
	for text, isPortable := range map[string]bool{
		nested(MaxPortableDepth):     true,
		nested(MaxPortableDepth + 1): false,
		`1e308`:                      true,
		`1e-999`:                     true,
		`-1e309`:                     false,
		`{"1e999":"\"1e999"}`:        true,
		`["\\",1e999]`:               false,
		`[1,`:                        false,
		`"cut\`:                      false,
		`1 2`:                        false,
		``:                           false,
	} {
		want := text
		if !isPortable {
			want = domain.JSON(text)
		}
		if got := domain.JSON(Document(text)); got != want {
			t.Errorf("%s became %s, want %s", text, got, want)
		}
	}
}

// Rules: MCP-3.2
func TestScanOfADocumentAgreesWithItsTokens(t *testing.T) {
	const documents = 5000
	random := rand.New(rand.NewPCG(1, 2))

	portable := 0
	for range documents {
		d := Document(randomJSON(random, random.IntN(MaxPortableDepth+8)))
		want := hasPortableTokens(t, d)
		if got := d.isPortable(); got != want {
			t.Fatalf("isPortable is %t, but the tokens say %t: %s", got, want, d)
		}
		if want {
			portable++
		}

		// A damaged payload is passed on as it is only if it is still JSON.
		d[random.IntN(len(d))] = pick(random, `"`, `\`, `[`, `}`, `,`, `9`, `e`)[0]
		d = d[:len(d)-random.IntN(2)]
		if got, want := d.isPortable(), json.Valid(d) && hasPortableTokens(t, d); got != want {
			t.Fatalf("isPortable is %t after damage, want %t: %s", got, want, d)
		}
	}

	if portable < documents/4 || portable > documents*3/4 {
		t.Errorf("%d of %d documents are portable, so one answer is hardly tested", portable, documents)
	}
}

// hasPortableTokens answers as isPortable must, with the decoder of encoding/json. d must be valid.
func hasPortableTokens(t *testing.T, d Document) bool {
	t.Helper()
	tokens := json.NewDecoder(bytes.NewReader(d))
	tokens.UseNumber()

	for depth := 0; depth <= MaxPortableDepth; {
		token, err := tokens.Token()
		if errors.Is(err, io.EOF) {
			return true
		}
		if err != nil {
			t.Fatalf("%v: %s", err, d)
		}

		switch token {
		case json.Delim('['), json.Delim('{'):
			depth++
		case json.Delim(']'), json.Delim('}'):
			depth--
		}
		if number, isNumber := token.(json.Number); isNumber {
			if _, err := strconv.ParseFloat(number.String(), 64); err != nil {
				return false
			}
		}
	}
	return false
}

// randomJSON returns a value that is nested at least depth levels deep.
func randomJSON(random *rand.Rand, depth int) string {
	if depth == 0 {
		return randomLeaf(random)
	}

	values := []string{randomLeaf(random), randomJSON(random, depth-1)}
	random.Shuffle(len(values), func(i, j int) { values[i], values[j] = values[j], values[i] })
	comma := pick(random, ",", " ,\n\t")
	if random.IntN(2) == 0 {
		return "[" + strings.Join(values, comma) + "]"
	}
	return "{" + randomString(random) + ":" + values[0] + comma + randomString(random) + ": " + values[1] + "}"
}

func randomLeaf(random *rand.Rand) string {
	sign := pick(random, "", "-")
	switch n := random.IntN(100); {
	case n < 2:
		return sign + pick(random, "1e309", "0.2E+310", "1.7976931348623159e308", "2"+strings.Repeat("0", 308))
	case n < 40:
		return sign + pick(random, "0", "7.25", "1e-999", "0e999", "0.01e310", "1.7976931348623157E+308", "1"+strings.Repeat("0", 308))
	case n < 60:
		return pick(random, "true", "false", "null", "[]", "{}")
	default:
		return randomString(random)
	}
}

// randomString returns a JSON string with text that would matter outside it.
func randomString(random *rand.Rand) string {
	var text strings.Builder
	for range random.IntN(4) {
		text.WriteString(pick(random, `\"`, `\\`, `\u0022`, "[[[", "]}", "1e999", "é", "\xff"))
	}
	return `"` + text.String() + `"`
}

func pick(random *rand.Rand, texts ...string) string { return texts[random.IntN(len(texts))] }
