//go:build unix

package main_test

import (
	"bufio"
	"io"
	"net/http"
	"net/http/cookiejar"
	"strings"
	"syscall"
	"testing"
	"time"
)

// The real program serves its page until a signal comes, beside commands that write. A
// database that is not there is an empty page.
// Rules: WEB-1.1, SEC-3.1
func TestWebServesItsPageUntilASignal(t *testing.T) {
	eachDriver(t, func(t *testing.T, b build) { visitPage(t, b) })
}

// visitPage looks at all pages of a database that is not there yet, while mail comes.
func visitPage(t *testing.T, b build, flags ...string) {
	dir := t.TempDir()
	cmd := command(t, b, dir, append([]string{"web", "--listen", "127.0.0.1:0", "--as", "ann"}, flags...)...)
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = cmd.Process.Kill() }()
	address, err := bufio.NewReader(stdout).ReadString('\n')
	if err != nil {
		t.Fatal(err)
	}
	address = strings.TrimSpace(address)
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	client := http.Client{Jar: jar}
	see := func(address, want string) {
		t.Helper()
		// A busy server shows its previous snapshot, and says so only once that is a second old.
		for late := time.Now().Add(10 * time.Second); ; {
			answer, err := client.Get(address)
			if err != nil {
				t.Fatal(err)
			}
			text, err := io.ReadAll(answer.Body)
			_ = answer.Body.Close()
			if err == nil && answer.StatusCode == http.StatusOK && strings.Contains(string(text), want) {
				return
			}
			if answer.StatusCode != http.StatusOK || time.Now().After(late) {
				t.Fatalf("%d without %q\n%s", answer.StatusCode, want, text)
			}
		}
	}
	see(address, "No agent reads mail yet")
	address, _, _ = strings.Cut(address, "?")
	run(t, b, dir, "", append([]string{"send", "ann", "which of the two?", "--as", "fixer"}, flags...)...)
	run(t, b, dir, "", append([]string{"outbox", "accept", "web", "ses_1", "go on"}, flags...)...)
	for path, want := range map[string]string{
		"": "which of the two", "agent?name=ann&next=1": "which of the two", "queue?name=mail:ann": "which of the two", "item?id=1": "which of the two", "outbox": "go on",
	} {
		see(address+path, want)
	}
	if err := cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := cmd.Wait(); err != nil {
		t.Error(err)
	}
}

// The worker has figures beside its work, and keeps them from those without the token.
// Rules: WEB-8.2, WEB-8.3
func TestWorkerServesMetricsOnlyWithTheToken(t *testing.T) {
	b := builds[0]
	worker := startStay(t, command(t, b, t.TempDir(), "outbox", "run", "--deliver", "inbox:q", "--metrics", "127.0.0.1:0"))
	line, err := worker.stderr.ReadString('\n')
	if err != nil {
		t.Fatal(err)
	}
	_, address, _ := strings.Cut(strings.TrimSpace(line), " are at ")
	worker.await(worker.stderr, "is ready")
	answer, err := http.Get(address)
	if err != nil {
		t.Fatal(line, err)
	}
	if _ = answer.Body.Close(); answer.StatusCode != http.StatusUnauthorized {
		t.Error(answer.Status)
	}
	if err := worker.cmd.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	worker.await(worker.stderr, "has ended")
	if err := worker.cmd.Wait(); err != nil {
		t.Error(err)
	}
}
