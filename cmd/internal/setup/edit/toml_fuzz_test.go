package edit

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/domain"
)

// Rules: SES-1.4
func FuzzRemovingAnAdditionRestoresTOML(f *testing.F) {
	unusual := []string{
		"box = { limit = inf }", "box.roots = [nan, ['/a'], { a = '' }]", "box = { deep.a = 1, }", "box = {\n  # why\n}",
		"[[box.deep]]\n[[servers.a]]", "[box.deep.a]\n[box]", "a = 1\r\n[box]\n", "[box]\ndeep.a = 1",
	}
	for _, text := range append(tomlForms(), unusual...) {
		f.Add(text)
		f.Add(byteOrderMark + strings.ReplaceAll(text+"\n", "\n", "\r\n"))
	}

	f.Fuzz(func(t *testing.T, before string) {
		single := &Addition{Key: []string{"box", "deep", "mode"}, Element: "on", Single: true}
		for _, addition := range append(additions(), single) {
			added, err := addition.AddTOML([]byte(before))
			if err != nil {
				continue // the file is left alone
			}
			if string(added) == before {
				continue
			}

			checkAdded(t, *addition, before, added)
			restored, err := addition.RemoveTOML(added)
			if err != nil {
				t.Fatalf("%q cannot be restored: %v", added, err)
			}
			if string(restored) != before {
				t.Errorf("%q became %q, and came back as %q", before, added, restored)
			}
		}
	})
}

// checkAdded demands that a text has an addition and all earlier settings, and that adding it again changes nothing.
func checkAdded(t *testing.T, addition Addition, before string, added []byte) {
	t.Helper()
	old, edited := mustParseTOML(t, []byte(before)), mustParseTOML(t, added)

	value := edited.valueAt(addition.Key)
	if list, isList := value.([]any); isList {
		value = list[0]
	}
	if domain.JSON(value) != addition.Value() {
		t.Errorf("%q lacks %s", added, addition.Value())
	}
	for _, part := range old.parts {
		if !hasKeyPrefix(addition.Key, part.key) && fmt.Sprint(old.valueAt(part.key)) != fmt.Sprint(edited.valueAt(part.key)) {
			t.Errorf("%q became %q, which changes %q", before, added, part.key)
		}
	}

	again, err := addition.AddTOML(added)
	if err != nil {
		t.Fatalf("%q: %v", added, err)
	}
	if string(again) != string(added) {
		t.Errorf("adding to %q again gives %q", added, again)
	}
}

func mustParseTOML(t *testing.T, text []byte) *tomlText {
	t.Helper()
	parsed, err := parseTOML(text)
	if err != nil {
		t.Fatalf("%q: %v", text, err)
	}
	return parsed
}
