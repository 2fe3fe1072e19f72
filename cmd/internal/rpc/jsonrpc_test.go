package rpc

import (
	"slices"
	"testing"
)

func TestLeadingIDNeedsTheCommaAfterIt(t *testing.T) {
	for start, want := range map[string]string{
		`{"id":23`: "", `{"id":23,`: "23", `{"id": 23 ,"met`: "23", `{"a":{"id":1},"id":"x",`: `"x"`, `{"a":1`: "",
	} {
		if got := leadingID([]byte(start)); string(got) != want {
			t.Errorf("%s has the id %q, want %q", start, got, want)
		}
	}
}

// Wherever a message is cut, its id is right or unknown.
func FuzzLeadingID(f *testing.F) {
	const message = `{"params":{"id":1},"id":234,"method":"ping"}`
	for cut := range len(message) {
		f.Add([]byte(message[:cut]), []byte(message[cut:]))
	}
	f.Fuzz(func(t *testing.T, start, rest []byte) {
		if id, whole := leadingID(start), leadingID(slices.Concat(start, rest)); id != nil && string(id) != string(whole) {
			t.Errorf("%q has the id %s, and with %q it has %s", start, id, rest, whole)
		}
	})
}
