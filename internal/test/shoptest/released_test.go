package shoptest

import (
	"os/exec"
	"path/filepath"
	"testing"
)

// releasedShop unpacks the data folder that cmd/tundish/testdata/released/record-relay.go has recorded.
func releasedShop(t *testing.T) (folder string) { return unpackReleased(t, "0.5.0/relay.tar.gz") }

// releasedService unpacks the data folder that record-service.go has recorded there.
func releasedService(t *testing.T) (folder string) { return unpackReleased(t, "0.6.0/service.tar.gz") }

func unpackReleased(t *testing.T, archive string) (folder string) {
	top := t.TempDir()
	out, err := exec.CommandContext(t.Context(), "tar", "-xzf", "../../../cmd/tundish/testdata/released/"+archive, "-C", top).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return filepath.Join(top, "data")
}
