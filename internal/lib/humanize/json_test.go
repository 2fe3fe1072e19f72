package humanize

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
)

// Rules: IN-2.2
func TestDeepJSONStaysSmall(t *testing.T) {
	value := strings.Repeat("[", 999) + strings.Repeat("1,", 10_000) + "1" + strings.Repeat("]", 999)
	var got strings.Builder
	if err := WriteJSON(&got, []byte(value)); err != nil {
		t.Fatal(err)
	}
	if lines := strings.Fields(got.String()); len(lines) != 65 || strings.Join(lines, "") != value {
		t.Errorf("%d bytes became %d, in %d lines", len(value), got.Len(), len(lines))
	}
}

// The value stays the same. Unless it is deep, it looks as encoding/json indents it.
func FuzzWriteJSON(f *testing.F) {
	f.Add([]byte(`{"a\\":[1e3, {}, [ ],[[null]],"\",[:"],"b":{"c":true}}`))
	f.Add([]byte(strings.Repeat(`{"a":[1,`, 17) + "[]" + strings.Repeat("]}", 17)))
	f.Fuzz(func(t *testing.T, value []byte) {
		var want, got, again bytes.Buffer
		if !json.Valid(value) || json.Indent(&want, bytes.TrimSpace(value), "", "  ") != nil {
			return
		}
		if err := WriteJSON(&got, value); err != nil {
			t.Fatal(err)
		}
		if err := json.Indent(&again, got.Bytes(), "", "  "); err != nil || again.String() != want.String() {
			t.Errorf("%s became %s (%v)", value, &got, err)
		}
		if deep := strings.Contains(want.String(), strings.Repeat("  ", indentedLevels+1)); !deep && got.String() != want.String() {
			t.Errorf("got %s, want %s", &got, &want)
		}
	})
}
