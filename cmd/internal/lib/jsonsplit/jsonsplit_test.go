package jsonsplit

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"testing"
	"unicode/utf8"
)

func sameText(a, b json.RawMessage) bool { return bytes.Equal(a, b) }

// The parts are those that encoding/json finds, and the text stays as it was.
func FuzzSplitAgreesWithEncodingJSON(f *testing.F) {
	for _, text := range []string{
		`{}`, `[]`, ` { "a" : [ 1 , {"b":"}"} ] , "\u0063" : null } `, `{"a":1,"a":2}`, `[1e999, "\ud800" ,[[]]]`,
		``, `1`, `null`, `{`, `{"a"}`, `{"a":1,}`, `{"a":1]`, `[1,]`, `[1}`, `[1 2]`, `{1:2}`, `{"a":tru}`, `{} x`,
	} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		if !utf8.Valid(text) {
			return // the two replace bad bytes in a name differently
		}
		original := bytes.Clone(text)

		var wantMembers Object
		isObject := json.NewDecoder(bytes.NewReader(text)).Decode(&wantMembers) == nil && wantMembers != nil
		members, _, err := Members(text)
		if (err == nil) != isObject || isObject && !maps.EqualFunc(members, wantMembers, sameText) {
			t.Errorf("Members(%q) = %s, %v; want %s", text, members, err, wantMembers)
		}

		var wantElements []json.RawMessage
		isArray := json.NewDecoder(bytes.NewReader(text)).Decode(&wantElements) == nil && wantElements != nil
		elements, err := Elements(text)
		if (err == nil) != isArray || isArray && !slices.EqualFunc(elements, wantElements, sameText) {
			t.Errorf("Elements(%q) = %s, %v; want %s", text, elements, err, wantElements)
		}

		if !bytes.Equal(text, original) {
			t.Errorf("%q became %q", original, text)
		}
	})
}

func TestValuesAndTheRestArePartsOfTheText(t *testing.T) {
	text := []byte(`{"a":[1]} {"b":2}`)
	members, rest, err := Members(text)
	if err != nil || &members["a"][0] != &text[5] || string(rest) != ` {"b":2}` {
		t.Errorf("got %s, the rest %q and %v", members, rest, err)
	}
}

func TestMemberOfAnotherKindIsEmpty(t *testing.T) {
	members, _, err := Members([]byte(`{"text":"a\n","number":12,"object":{"text":"b"}}`))
	if err != nil {
		t.Fatal(err)
	}

	got := []string{
		members.Text("text"), members.Object("object").Text("text"),
		members.Text("number"), members.Text("object"), members.Text("missing"), members.Object("text").Text("text"),
	}
	if want := []string{"a\n", "b", "", "", "", ""}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
