package librarytest

import (
	"debug/buildinfo"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/internal/test/short"
)

// ownTags returns the build tags of this test. A build that keeps them finds SQLite in Go's cache.
func ownTags() string {
	info, _ := debug.ReadBuildInfo()
	for _, setting := range info.Settings {
		if setting.Key == "-tags" {
			return setting.Value
		}
	}
	return ""
}

// Rules: LIB-14.1
func TestServiceWithoutPostgreSQLIsSmallAndWorks(t *testing.T) {
	short.Skip(t)
	folder := t.TempDir()
	build := exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", "-ldflags=-s", "-tags=tundish_nopostgres,"+ownTags(),
		"-o", folder, "./testdata/weight/bare", "./testdata/weight/service")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	bare, service := filepath.Join(folder, "bare"), filepath.Join(folder, "service")

	added := must(os.Stat(service)).Size() - must(os.Stat(bare)).Size()
	t.Logf("tundish adds %d bytes", added)
	if added > 5_000_000 {
		t.Error("that is more than 5 MB; look for a heavy dependency")
	}
	for _, module := range must(buildinfo.ReadFile(service)).Deps {
		if strings.HasPrefix(module.Path, "github.com/jackc/") {
			t.Errorf("the service links %s", module.Path)
		}
	}

	run := func(database string) string {
		cmd := exec.CommandContext(t.Context(), service, database)
		cmd.Dir = t.TempDir()
		out, _ := cmd.CombinedOutput()
		return string(out)
	}
	equal(t, "on a file", run("inbox.db"), "shipped 7\n")
	if out := run("postgres://u:secret@/d?host=" + folder); !strings.Contains(out, "built with the tag tundish_nopostgres") || strings.Contains(out, "secret") {
		t.Errorf("on a server, it says %q", out)
	}
}
