//go:build unix

package shell

import "testing"

// Rules: IN-4.4
func TestWordsThatBashOrZshWouldChangeAreQuoted(t *testing.T) {
	for word, want := range map[string]string{
		"app.claude": "app.claude", "--key=ci:web": "--key=ci:web", "a@b,c": "a@b,c",
		"": "''", "=ls": "'=ls'", "==": "'=='", "#17": "'#17'", "web-*": "'web-*'", "why?": "'why?'", "[ci]": "'[ci]'",
		"~ann": "'~ann'", "^a": "'^a'", "!!": "'!!'", "{a,b}": "'{a,b}'", "it's": `'it'\''s'`,
	} {
		if got := Quote(word); got != want {
			t.Errorf("Quote(%q) = %s, want %s", word, got, want)
		}
	}
}
