//go:build unix

package opencodetest_test

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"testing"
)

func newOpencode(t *testing.T, m *model) *opencode {
	t.Helper()
	peers := installed(t)
	s := &opencode{owner: t, binary: findOpencode(t, peers, "opencode", "opencode-ai", "@opencode-ai/plugin"), home: t.TempDir(), work: t.TempDir()}
	config := filepath.Join(s.home, ".config", "opencode")
	if err := os.MkdirAll(filepath.Join(config, "plugins"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(config, "plugins", "hold.js"), []byte(plugin), 0o600); err != nil {
		t.Fatal(err)
	}
	// It would have npm fetch its plugin package into this folder.
	for _, name := range []string{"package.json", "package-lock.json", "node_modules"} {
		if err := os.Symlink(filepath.Join(peers, name), filepath.Join(config, name)); err != nil {
			t.Fatal(err)
		}
	}
	return s.configure(t, m)
}

func newOpencode2(t *testing.T, m *model) *opencode {
	t.Helper()
	binary := findOpencode(t, filepath.Join(installed(t), "opencode2"), "@opencode/cli", "@opencode/cli")
	s := &opencode{owner: t, binary: binary, home: t.TempDir(), work: t.TempDir(), api: "/api"}
	return s.configure(t, m)
}

// configure gives the server a port and two models. The agent plan prefers the default
// one, which version 1 switches to if a prompt names none.
func (s *opencode) configure(t *testing.T, m *model) *opencode {
	t.Helper()
	config := filepath.Join(s.home, ".config", "opencode")
	if err := os.MkdirAll(config, 0o700); err != nil {
		t.Fatal(err)
	}
	settings := fmt.Sprintf(`{"model":"stub/stub-model","small_model":"stub/stub-model","autoupdate":false,"share":"disabled",
		"agent":{"plan":{"model":"stub/stub-model"}},"provider":{"stub":
		{"npm":"@ai-sdk/openai-compatible","name":"stub","options":{"baseURL":%q,"apiKey":"invented"},
		"models":{"stub-model":{"name":"stub-model"},"other":{"name":"other","variants":{"high":{"reasoningEffort":"high"}}}}}}}`,
		m.url+"/v1")
	if err := os.WriteFile(filepath.Join(config, "opencode.json"), []byte(settings), 0o600); err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	_, s.port, err = net.SplitHostPort(l.Addr().String())
	if err := errors.Join(err, l.Close()); err != nil {
		t.Fatal(err)
	}
	s.url = "http://127.0.0.1:" + s.port
	return s
}

// findOpencode finds the binary in the package for this system: the one of the main
// package is put there by a script that is not run.
func findOpencode(t *testing.T, peers, prefix string, packages ...string) string {
	t.Helper()
	arch := map[string]string{"amd64": "x64"}[runtime.GOARCH]
	if arch == "" {
		arch = runtime.GOARCH
	}
	for _, name := range packages {
		if _, err := os.Stat(filepath.Join(peers, "node_modules", name)); err != nil {
			t.Fatalf("the npm package %s is missing: %v", name, err)
		}
	}
	found, err := filepath.Glob(filepath.Join(peers, "node_modules", prefix+"-"+runtime.GOOS+"-"+arch+"*", "bin", "opencode"))
	if err != nil || len(found) == 0 {
		t.Fatalf("no binary of opencode for %s/%s in %s (%v)", runtime.GOOS, arch, peers, err)
	}
	// The others, with longer names, are for older processors and other C libraries.
	return slices.MinFunc(found, func(a, b string) int { return len(a) - len(b) })
}
