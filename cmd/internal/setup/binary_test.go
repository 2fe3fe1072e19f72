package setup

import (
	"strings"
	"testing"
)

// Rules: SETUP-1.8
func TestInitRefusesCaches(t *testing.T) {
	for program, install := range map[string]string{
		"/home/me/.npm/_npx/0a1b/node_modules/tundish-go-linux-x64/tundish": "npm install -g",
		"/home/me/.cache/uv/archive-v0/Ab3/bin/tundish":                     "uv tool install",
		"/home/me/.cache/uv/environments-v2/ab3/bin/tundish":                "uv tool install",
		"/usr/lib/node_modules/tundish-go-linux-x64/tundish":                "",
		"/home/me/.local/share/uv/tools/tundish-go/bin/tundish":             "",
	} {
		err := rejectCachedBinary(program)
		if (err != nil) != (install != "") || err != nil && !strings.Contains(err.Error(), install) {
			t.Errorf("%s: %v", program, err)
		}
	}
}
