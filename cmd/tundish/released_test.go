//go:build unix

package main_test

import (
	"io"
	"io/fs"
	"net/http"
	"net/http/cookiejar"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// checkReleased asks whether each name of a kind in api/servers.txt still exists, and makes
// sure that a name that never existed does not.
func checkReleased(t *testing.T, kind, never string, exists func(name string) bool) {
	t.Helper()
	text, err := os.ReadFile("../../api/servers.txt")
	lines := regexp.MustCompile(`(?m)^`+kind+` (.+)$`).FindAllStringSubmatch(string(text), -1)
	if len(lines) == 0 {
		t.Fatalf("api/servers.txt has no %s: %v", kind, err)
	}
	for _, line := range lines {
		if !exists(line[1]) {
			t.Errorf("the last release has %s, which is gone", line[0])
		}
	}
	if exists(never) {
		t.Errorf("%s %s seems to exist, so this test would not notice a loss", kind, never)
	}
}

func TestReleasedToolsStillExist(t *testing.T) {
	session := host(t, builds[0], t.TempDir())
	defer session.Close()
	have := map[string]bool{}
	for tool, err := range session.Tools(t.Context(), nil) {
		if err != nil {
			t.Fatal(err)
		}
		have[tool.Name] = true
		arguments, _ := tool.InputSchema.(map[string]any)["properties"].(map[string]any)
		for argument := range arguments {
			have[tool.Name+" "+argument] = true
		}
	}
	checkReleased(t, "tool", "never", func(name string) bool { return have[name] })
}

func TestReleasedMethodsStillExist(t *testing.T) {
	const methodNotFound = `"code":-32601`
	s := startProgram(t, builds[0], t.TempDir(), "rpc")
	t.Cleanup(func() { _ = s.cmd.Wait() })
	checkReleased(t, "method", "never", func(name string) bool {
		s.ask(t, name, "{}")
		return !strings.Contains(s.answer(t), methodNotFound)
	})
}

func TestReleasedRoutesAndMetricsStillExist(t *testing.T) {
	dir := t.TempDir()
	run(t, builds[0], dir, "", "send", "ann", "hello")
	page := visitServer(t, dir, "web", "--as", "ann")
	checkReleased(t, "route", "GET /never", page.has)
	checkReleased(t, "action", "never", func(name string) bool {
		return !strings.Contains(page.text("POST /do/"+name), "form cannot be used")
	})

	err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if filepath.Base(path) == "metrics.token" {
			page.token, err = os.ReadFile(path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	metrics := page.text("GET /metrics")
	checkReleased(t, "metric", "tundish_never", func(name string) bool { return strings.Contains(metrics, "# TYPE "+name+" ") })
}

func TestReleasedWebhooksStillExist(t *testing.T) {
	dir := t.TempDir()
	config := "format: 1\ndatabase: t.db\nlisten:\n"
	for _, sender := range []string{"github", "gitlab", "slack", "json"} {
		config += "  " + sender + ": {secret_file: secret}\n"
	}
	for name, text := range map[string]string{"listen.yml": config, "secret": "s3cret\n"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	checkReleased(t, "webhook", "POST /never", visitServer(t, dir, "listen", "--config", filepath.Join(dir, "listen.yml")).has)
}

// visitor is a client of a command that serves HTTP. Its routes are such as "GET /outbox".
type visitor struct {
	t      *testing.T
	client http.Client
	origin string
	token  []byte
}

// visitServer starts a command, and opens the first address that it prints. That signs in to the page.
func visitServer(t *testing.T, dir string, args ...string) *visitor {
	t.Helper()
	return visitCommand(t, command(t, builds[0], dir, append(args, "--listen", "127.0.0.1:0")...))
}

func visitCommand(t *testing.T, cmd *exec.Cmd) *visitor {
	t.Helper()
	s := startStay(t, cmd)
	t.Cleanup(func() { _ = s.cmd.Wait() })
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	address := regexp.MustCompile(`(http://127\.0\.0\.1:\d+)(/\S*)`)
	for {
		line, err := s.stdout.ReadString('\n')
		if err != nil {
			t.Fatalf("%v printed no address: %v", cmd.Args, err)
		}
		if found := address.FindStringSubmatch(line); found != nil {
			v := &visitor{t: t, client: http.Client{Jar: jar}, origin: found[1]}
			v.text("GET " + found[2])
			return v
		}
	}
}

func (v *visitor) request(route string) *http.Response {
	method, path, _ := strings.Cut(route, " ")
	request, err := http.NewRequestWithContext(v.t.Context(), method, v.origin+path, nil)
	if err != nil {
		v.t.Fatal(err)
	}
	request.Header.Set("Authorization", "Bearer "+strings.TrimSpace(string(v.token)))
	response, err := v.client.Do(request)
	if err != nil {
		v.t.Fatal(err)
	}
	return response
}

func (v *visitor) has(route string) bool {
	response := v.request(route)
	defer response.Body.Close()
	return response.StatusCode != http.StatusNotFound && response.StatusCode != http.StatusMethodNotAllowed
}

func (v *visitor) text(route string) string {
	response := v.request(route)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		v.t.Fatal(err)
	}
	return string(body)
}
