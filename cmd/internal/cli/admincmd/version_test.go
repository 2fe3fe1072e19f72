package admincmd

import (
	"os"
	"path/filepath"
	"testing"
)

func TestBuildIsNamedByCommitVersionOrChecksum(t *testing.T) {
	program := filepath.Join(t.TempDir(), "tundish")
	if err := os.WriteFile(program, []byte("abc"), 0o600); err != nil {
		t.Fatal(err)
	}
	const installed, sum = "v0.0.0-20260102030405-0123456789ab", "sha256:ba7816bf8f01"
	for _, c := range []struct{ commit, module, program, want string }{
		{"0123456789ab", "(devel)", program, "0123456789ab"},
		{"", installed, program, installed},
		{"", installed + "+dirty", program, sum},
		{"", "(devel)", program, sum},
		{"", "", "", "unknown"},
	} {
		if got := buildName(c.commit, c.module, c.program); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
