package librarytest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/tundish-go/tundish"
	"github.com/tundish-go/tundish/domain"
)

// The test runs itself under strace, which makes every folder look like one of Docker Desktop.
// Rules: STO-5.17, STO-5.19
func TestDockerDesktopFolderNeedsContainerOnly(t *testing.T) {
	const inside = "TUNDISH_TEST_IN_CONTAINER"
	if os.Getenv(inside) == "" {
		play := []string{"-f", "-qq", "-o", os.DevNull, "-e", "trace=statfs", "-e", "inject=statfs:poke_exit=@arg2=636a656a00000000"}
		if exec.Command("strace", append(play, "true")...).Run() != nil {
			t.Skip("strace cannot run here: no file system can be played")
		}
		// With -D, the exit code is the test's own. strace itself sometimes fails when the traced threads end.
		again := exec.Command("strace", append(play, "-D", must(os.Executable()), "-test.run=^"+t.Name()+"$")...)
		again.Env = append(os.Environ(), inside+"=1")
		if out, err := again.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return
	}
	folder := t.TempDir()
	reader := open(t, filepath.Join(folder, "t.db"))
	config := filepath.Join(folder, "alone.yml")
	check(os.WriteFile(config, []byte("format: 1\ndatabase: t.db\ncontainer_only: true\n"), 0o600))
	writer := must(tundish.Open(t.Context(), tundish.Options{Config: config}))
	defer writer.Close()
	for want := range int64(3) {
		_, err := reader.Publish(t.Context(), message("q", "0"))
		equal(t, "code without the setting", domain.CodeOf(err), domain.Unsupported)
		equal(t, "id with the setting", must(writer.Publish(t.Context(), message("q", "1"))).ID, want+1)
		equal(t, "items that the reader sees", must(reader.Queues(t.Context()))[0].Count, want+1)
	}
}
