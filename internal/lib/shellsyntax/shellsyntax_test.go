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
		"cat": false, "sh to-agent.sh": false, "curl -d @- http://localhost/?a=1&b=2": false, "/bin/bash -lc $TUNDISH_TEXT": false,
		"cmd.exe /c a >b": false, "bash -eu -c $TUNDISH_TEXT": false, "bash -o pipefail -ce $TUNDISH_TEXT": false, "sh -c $TUNDISH_TEXT sh hi": false,
		"env A=b sh -c $TUNDISH_TEXT": false, "timeout 5 sh -c $TUNDISH_TEXT": false, "perl -e $ENV{TUNDISH_TEXT}": false, "echo <b>mail</b>": false,
		"tee log; b": true, "tee log| b": true, "tee log&& b": true, "a &": true, "a --allow=Read|Write": false, "a text/plain;charset=utf-8": false,
		"tee log|cat": true, "tee log>x": true, "tee a/log>>x": true, "tee log;cat": true, "tee log&&cat": true, "tee ~": true,
		"tee -a $log": true, "a --session=${name}": true, `a {"to":"a|b"}`: false, "a http://localhost/a;b|c": false, "a --price=$5": false, "a b~": false,
		"uv run --with requests>=2 send.py": false, "a --with requests>=2,<3": false, "a --version >=2": false, "a --with requests>2": true,
		"tee log>": true, "a >": true, "a --with requests>=2 >log": true,
		"a Server=db;Database=x;": false, "a --delimiter=;": false,
		"sh -e $HOME/a.sh": true, "sh -c echo $TUNDISH_ENTRY": true, "wc -c $HOME": true, "echo -e $HOME": true,
	} {
		if got := Warning(strings.Fields(command)); (got != "") != warns {
			t.Errorf("%s: %q", command, got)
		}
	}
}
