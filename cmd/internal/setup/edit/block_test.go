package edit

import (
	"bytes"
	"math/rand/v2"
	"strings"
	"testing"
)

func findBlock(t *testing.T, text []byte) Block {
	t.Helper()
	b, err := FindBlock(text)
	if err != nil {
		t.Fatalf("%q: %v", text, err)
	}
	return b
}

// Rules: SES-19.3
func TestRemovingABlockRestoresTheFile(t *testing.T) {
	random := rand.New(rand.NewPCG(19, 3))
	parts := []string{"\n", "\r\n", "text", " ", "\ufeff", "# Größe", "<!-- note -->"}
	for i := range 2000 {
		var before []byte // no file
		if i > 0 {
			before = []byte{}
			for range random.IntN(6) {
				before = append(before, parts[random.IntN(len(parts))]...)
			}
		}
		text := before
		for _, body := range []string{"one\ntwo\n", "three\n"} {
			text = findBlock(t, text).Set(text, body)
			if b := findBlock(t, text); !b.Found || b.Edited || b.Body != body {
				t.Fatalf("%q has %+v", text, b)
			}
		}
		if after := findBlock(t, text).Remove(text); !bytes.Equal(after, before) || (after == nil) != (before == nil) {
			t.Fatalf("%q became %q", before, after)
		}
	}
}

func TestRemovingABlockKeepsLaterLinesApart(t *testing.T) {
	for before, want := range map[string]string{"one": "one\ntwo\n", "one\n": "one\ntwo\n"} {
		text := append(Block{}.Set([]byte(before), "ours\n"), "two\n"...)
		if got := string(findBlock(t, text).Remove(text)); got != want {
			t.Errorf("%q became %q, not %q", text, got, want)
		}
	}
}

func TestNewLineEndingsAreNoEdit(t *testing.T) {
	text := string(Block{}.Set(nil, "one\ntwo\n"))
	for saved, edited := range map[string]bool{
		strings.ReplaceAll(text, "\n", "\r\n"): false, strings.TrimSpace(text): false, "\ufeff" + text: false,
		strings.Replace(text, "two", "2", 1): true,
	} {
		if b := findBlock(t, []byte(saved)); !b.Found || b.Edited != edited {
			t.Errorf("%q has %+v", saved, b)
		}
	}
}

func TestMarksThatAreNoPairAreRefused(t *testing.T) {
	begin, end := "<!-- tundish begin -->\n", blockEnd
	for _, text := range []string{begin, end, end + begin, begin + begin + end, begin + end + begin + end, begin + end + end} {
		if b, err := FindBlock([]byte(text)); err == nil {
			t.Errorf("%q has %+v", text, b)
		}
	}
}
