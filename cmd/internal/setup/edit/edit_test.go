package edit

import (
	"bytes"
	"strings"
	"testing"
)

// Rules: SETUP-3.3
func TestDiffIsUnified(t *testing.T) {
	for _, test := range []struct{ name, before, after, want string }{
		{"equal", "a\n", "a\n", ""},
		{"new", "", "a\nb\n", "--- x\n+++ y\n@@ -0,0 +1,2 @@\n+a\n+b\n"},
		{"gone", "a\n", "", "--- x\n+++ y\n@@ -1,1 +0,0 @@\n-a\n"},
		{
			"two hunks", "1\n2\n3\n4\n5\n6\n7\n8\n9\n10\n11\n12\n", "1\n2\n3\n4\nn\n5\n6\n7\n8\n9\n10\n11\n",
			"--- x\n+++ y\n@@ -2,6 +2,7 @@\n 2\n 3\n 4\n+n\n 5\n 6\n 7\n@@ -9,4 +10,3 @@\n 9\n 10\n 11\n-12\n",
		},
		{"no newline", "a", "a\n", "--- x\n+++ y\n@@ -1,1 +1,1 @@\n-a\n\\ No newline at end of file\n+a\n"},
	} {
		if got := Diff("x", "y", []byte(test.before), []byte(test.after)); got != test.want {
			t.Errorf("%s:\n%s\nwant\n%s", test.name, got, test.want)
		}
	}
}

// A text comes back as it was read, and after an item was put in and taken
// out again.
// Rules: SETUP-5.2
func FuzzJSONRoundTrip(f *testing.F) {
	for _, text := range []string{
		"", "\ufeff// x", "{}", "[1, 2 /* a */, // b\n]", "{\"a\": {\"b\": [ ], }, // c\r\n\t\"d\": 1 /* e */ }", "{\"a\": 1, \"a\": 2}", "{\"a\":[1],\"b\":2}",
	} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		d, err := ParseJSON(text)
		if err != nil {
			return
		}
		if got := d.Text(); !bytes.Equal(got, text) {
			t.Fatalf("%q becomes %q", text, got)
		}
		for n := 0; ; n++ {
			d, _ := ParseJSON(text)
			v := full(d, n)
			if v == nil {
				return
			}
			d.Insert(v, "new", `{"x":[1]}`)
			if again, err := ParseJSON(d.Text()); err != nil || !bytes.Equal(again.Text(), d.Text()) {
				t.Fatalf("%q becomes %q (%v)", text, d.Text(), err)
			}
			d.Remove(v, len(Items(v))-1)
			if got := d.Text(); !bytes.Equal(got, text) {
				t.Fatalf("%q comes back as %q", text, got)
			}
		}
	})
}

// full is the n-th object or list that has items, none of them new.
func full(d *JSON, n int) *Value {
	if d.Root == nil {
		return nil
	}
	for v := range d.Root.All() {
		if len(Items(v)) > 0 && Member(v, "new") == nil {
			if n--; n < 0 {
				return v
			}
		}
	}
	return nil
}

// A file that nests without end is refused, and does not use up the stack.
// Rules: SETUP-7.1
func TestEndlessNestingIsRefused(t *testing.T) {
	for _, text := range []string{"[", `{"a":`} {
		if _, err := ParseJSON(bytes.Repeat([]byte(text), 1<<19)); err == nil || !strings.Contains(err.Error(), "brackets") {
			t.Errorf("the error is %v", err)
		}
		if _, err := ParseJSON(bytes.Repeat([]byte(text), maxBrackets)); err == nil || !strings.Contains(err.Error(), "too early") {
			t.Errorf("just below the bound the error is %v", err)
		}
	}
}
