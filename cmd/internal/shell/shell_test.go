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

// Rules: SRV-1.5
func TestCallKeepsTheUserOfAnAddressButNotItsPassword(t *testing.T) {
	const want = "tundish --db 'postgres://olga@db/mail?schema=team' ack 7"
	for _, database := range []string{"postgres://olga@db/mail?schema=team", "postgres://olga:s3cret@db/mail?schema=team"} {
		if got := Call([]string{"--db", database}, "ack", "7"); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
