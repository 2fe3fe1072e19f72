package githubtest

import (
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"
)

func TestGhReadsTheState(t *testing.T) {
	program := os.Getenv("TUNDISH_GH")
	if program == "" {
		t.Skip("make github runs it")
	}
	s, home := newScene(), t.TempDir()
	s.SetPageSize(2)
	server := httptest.NewServer(s)
	defer server.Close()
	gh := func(args ...string) string {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), program, args...)
		// gh speaks plain HTTP to this host. The server is its proxy, so nothing leaves the machine.
		cmd.Dir, cmd.Env = home, []string{
			"HOME=" + home, "GH_HOST=github.localhost", "GH_REPO=me/app", "GH_TOKEN=" + Token,
			"HTTP_PROXY=" + server.URL, "HTTPS_PROXY=" + server.URL, "GH_NO_UPDATE_NOTIFIER=1", "DO_NOT_TRACK=1",
		}
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Errorf("gh %s: %v\n%s", args, err, out)
		}
		return strings.Join(strings.Fields(string(out)), " ")
	}
	for _, fact := range facts {
		args := []string{"api", s.names.Replace(fact.path), "--jq", fact.query}
		if _, header, _ := s.get(t, fact.path); header.Get("Link") != "" {
			args = append(args, "--paginate")
		}
		if got, want := gh(args...), s.names.Replace(fact.want); got != want {
			t.Errorf("gh %s: got %s, want %s", args, got, want)
		}
	}
	s.SetPageSize(100) // gh takes a short page of runs for the last
	for command, want := range map[string]string{
		"run list --commit SHA":                   "CI fix/login push RUN",
		"run list --json workflowName --jq .[][]": "CI Broken CI",
		"run view RUN":                            "X Run go test",
		"run view --job SLOW":                     "exceeded the maximum execution time",
		"run view RUN --log-failed":               "--- FAIL: TestLogin",
		"run view --job JOB --log":                "--- FAIL: TestLogin",
	} {
		if got := gh(strings.Fields(s.names.Replace(command))...); !strings.Contains(got, s.names.Replace(want)) {
			t.Errorf("gh %s: want %q in %s", command, want, got)
		}
	}
	if leaks := s.Counts().Leaks; leaks > 0 {
		t.Errorf("the storage got the token %d times", leaks)
	}
}
