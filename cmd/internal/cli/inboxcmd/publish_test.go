package inboxcmd

import (
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/shell"
)

// Rules: CMD-5.3
func TestBadPayloadGetsAHint(t *testing.T) {
	commandLine := func(words ...string) string { return shell.Call([]string{"--db", "t.db"}, words...) }
	for _, test := range []struct {
		text     string
		argument bool
		want     string
	}{
		{"", true, "single quotes"}, {" \n", true, "single quotes"}, {"", false, "standard input"},
		{"{a:1}", true, "quotation marks"}, {"[a]", true, "quotation marks"}, {"passed", true, `'"passed"'`},
		{"{a:1}", false, ""}, {`{"a":}`, true, ""}, {"'x'", true, ""}, {"{'a':1}", true, ""}, {"[01]", true, ""},
		{"no/such.json", true, "tundish --db t.db publish 'my q' - <no/such.json"}, {"no such.json", true, "- <'no such.json'"},
		{"publish_test.go", true, "- <publish_test.go"}, {`{"a":x.json`, true, ""}, {"..", true, `'".."'`},
	} {
		got := payloadHint(commandLine, "my q", test.text, test.argument)
		if !strings.Contains(got, test.want) || (test.want == "") != (got == "") {
			t.Errorf("hint for %q is %q, want %q", test.text, got, test.want)
		}
	}
}
