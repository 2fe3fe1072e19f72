package archtest

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

// Scripts and guides must also work with the tools of macOS.
func TestScriptsNeedNoGNU(t *testing.T) {
	gnu := regexp.MustCompile(`\b(sed -[iz]|sed '[^'\n]*\\[|+?]|seq -s|stat -c|date -d|touch -d|grep -\w*P|head -[nc] -|base64 -w|echo -[ne] |exec timeout ).*`)
	for _, pattern := range []string{"cmd/tundish/testdata/*/*.txtar", "cmd/tundish/testdata/*/*.sh", "demo/*.sh", "dist/install.sh", "docs/guides/*.md"} {
		paths, _ := filepath.Glob("../../../" + pattern)
		if len(paths) == 0 {
			t.Errorf("nothing matches %s", pattern)
		}
		for _, path := range paths {
			if text, err := os.ReadFile(path); err != nil {
				t.Error(err)
			} else if found := gnu.Find(text); found != nil {
				t.Errorf("%s needs GNU tools (scripts have edit for sed -i): %s", path, found)
			}
		}
	}
}
