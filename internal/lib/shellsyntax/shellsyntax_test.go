package shellsyntax

import (
	"strings"
	"testing"
)

// Rules: SURE-3.1
func TestOnlyShellSyntaxWithoutAShellGetsAWarning(t *testing.T) {
	for command, warns := range map[string]bool{
		"echo $TUNDISH_ENTRY": true, "cat >>got": true, "a 2>&1": true, "a | b": true, "a && b": true, "a ; b": true, "a <in": true,
		"a $(b)": true, "a ${HOME}": true, "a ~/b": true, "sh -c cat >got": true,
		"cat": false, "sh to-agent.sh": false, "curl -d @- http://localhost/?a=1&b=2": false, "jq $x": false, "/bin/bash -lc $TUNDISH_TEXT": false,
		"cmd.exe /c a >b": false,
	} {
		if got := Warning(strings.Fields(command)); (got != "") != warns {
			t.Errorf("%s: %q", command, got)
		}
	}
}
