//go:build unix

package main_test

import (
	"bufio"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// What was answered with 200 survives the death of the receiver, and the first lines say
// what to paste elsewhere.
// Rules: HOOK-IN-1.2, HOOK-IN-5.1
func TestAcceptedWebhookSurvivesTheListenersDeath(t *testing.T) {
	eachDriver(t, func(t *testing.T, b build) {
		dir := t.TempDir()
		config, secret := filepath.Join(dir, "listen.yml"), filepath.Join(dir, "my secret")
		text := "format: 1\ndatabase: t.db\nlisten:\n  json: {secret_file: my secret}\n  github: {secret_file: my secret, queue: ci}\n"
		for path, text := range map[string]string{config: text, secret: "s3cret\n"} {
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		cmd := command(t, b, dir, "--config", config, "listen", "--listen", "127.0.0.1:0")
		stdout, err := cmd.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		var said strings.Builder
		for lines := bufio.NewScanner(stdout); !strings.Contains(said.String(), "gh webhook forward") && lines.Scan(); {
			said.WriteString(lines.Text() + "\n")
		}
		found := regexp.MustCompile(`sleep 60 \| gh .* --events workflow_run,\S+,issue_comment --url (http://127\.0\.0\.1:\d+)/github --secret "\$\(cat '` + secret + `'\)"`).FindStringSubmatch(said.String())
		if found == nil || !strings.Contains(said.String(), "are lost") {
			t.Fatalf("it says\n%s", &said)
		}
		second := command(t, b, dir, "--config", config, "listen", "--listen", strings.TrimPrefix(found[1], "http://"))
		if said, err := second.CombinedOutput(); second.ProcessState.ExitCode() != 1 || strings.Count(string(said), "\n") != 1 || !strings.Contains(string(said), "in use") {
			t.Errorf("on the same port: %v\n%s", err, said)
		}
		r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, found[1]+"/json", strings.NewReader(`{"ok":true}`))
		if err != nil {
			t.Fatal(err)
		}
		r.Header = http.Header{"Content-Type": {"application/json"}, "Authorization": {"Bearer s3cret"}}
		answer, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		_ = answer.Body.Close()
		if err := cmd.Process.Kill(); err != nil {
			t.Fatal(err)
		}
		_ = cmd.Wait()
		if list := run(t, b, dir, "", "list", "json"); answer.StatusCode != http.StatusOK || !strings.Contains(list, `{"ok":true}`) {
			t.Errorf("%s, and the queue has %q", answer.Status, list)
		}
	})
}
