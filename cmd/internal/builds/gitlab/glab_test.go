package gitlab_test

import (
	"fmt"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/tundish-go/tundish/cmd/internal/builds"
	"github.com/tundish-go/tundish/domain/forges"
	"github.com/tundish-go/tundish/internal/test/gitlabtest"
)

// newRigAt returns a rig for gitlab.example, whose API is at an authority such as gitlab.example:8443.
func newRigAt(t *testing.T, authority string) *rig {
	r := newRig(t, "gitlab.example")
	servers := forges.Servers{"gitlab.example": {Kind: forges.GitLab, API: "https://" + authority + "/api/v4"}}
	r.watch.ReadSettings = func() builds.Settings { return builds.Settings{Every: 30 * time.Second, Servers: servers} }
	return r
}

func noVariables(string) string { return "" }

// commandsOfMail fails a job and posts a long review. It returns the commands that the mail names for them.
func (r *rig) commandsOfMail() (log, review string) {
	request := r.Open(fix)
	r.look(0)
	r.Roles["ann"] = 30
	request.MergedResult("failed", red)
	request.CommentOnLine("ann", "login.go", strings.Repeat("Long. ", 1000))
	request.Comment("ann", "It leaks.")
	r.look(2)
	after := func(label string) string {
		return strings.TrimPrefix(regexp.MustCompile(label+".*").FindString(strings.Join(r.mail, "\n")), label)
	}
	return after("Log: "), after("Read all: ")
}

// mergeCommand returns the command with which status tells the user to merge.
func (r *rig) mergeCommand() string {
	branch := r.watch.Only[0]
	summary, err := r.watch.Builds.Branch(r.Context(), branch)
	if err != nil {
		r.Fatal(err)
	}
	return builds.WaitFacts(r.watch.ReadSettings().Servers.Server(branch.Server), branch, summary, time.Now()).MergeCommand
}

// Rules: WATCH-19.9
func TestCommandsNameTheServerAsGlabKnowsIt(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("it needs sh")
	}
	const withPort = "--repo https://gitlab.example:8443/" + gitlabtest.Project
	for name, c := range map[string]struct{ login, inLog, inReview string }{
		"a token in a variable":    {"", withPort, withPort},
		"a login with the port":    {"gitlab.example:8443", withPort, withPort},
		"a login without the port": {"gitlab.example", "--repo https://gitlab.example/", "--hostname gitlab.example "},
	} {
		t.Run(name, func(t *testing.T) {
			r, bin := newRigAt(t, "gitlab.example:8443"), t.TempDir()
			if c.login != "" {
				r.watch.Getenv = noVariables
			}
			script := fmt.Sprintf("#!/bin/sh\ncase $4 in https://%s/*) echo '{\"token\":%q}'; esac\n", c.login, gitlabtest.Token)
			if err := os.WriteFile(filepath.Join(bin, "glab"), []byte(script), 0o700); err != nil {
				t.Fatal(err)
			}
			t.Setenv("PATH", bin)
			if log, review := r.commandsOfMail(); !strings.Contains(log, c.inLog) || !strings.Contains(review, c.inReview) {
				t.Errorf("the mail names %q and %q", log, review)
			}
			if merge := r.mergeCommand(); !strings.Contains(merge, strings.Replace(c.inLog, "--repo", "-R", 1)) {
				t.Errorf("the command that merges is %q", merge)
			}
		})
	}
}

func TestGlabReadsTheServerAndRunsTheCommandsOfMail(t *testing.T) {
	if os.Getenv("TUNDISH_GLAB") == "" {
		t.Skip("make gitlab runs it")
	}
	for _, c := range []struct{ authority, login string }{
		{"gitlab.example", "gitlab.example"}, {"gitlab.example:8443", "gitlab.example"}, {"gitlab.example:8443", "gitlab.example:8443"},
	} {
		r, home := newRigAt(t, c.authority), t.TempDir()
		r.watch.Getenv = noVariables // so glab must give the token
		server := httptest.NewServer(r.Server)
		t.Cleanup(server.Close)
		config := fmt.Sprintf("check_update: false\ntelemetry: false\nhost: gitlab.example\nhosts: {%q: {token: %s, api_host: %q, api_protocol: http}}\n",
			c.login, gitlabtest.Token, server.Listener.Addr())
		if err := os.WriteFile(filepath.Join(home, "config.yml"), []byte(config), 0o600); err != nil {
			t.Fatal(err)
		}
		t.Setenv("HOME", home)
		t.Setenv("GLAB_CONFIG_DIR", home)
		t.Setenv("HTTPS_PROXY", server.URL) // so that nothing leaves the machine

		log, review := r.commandsOfMail()
		repo := " --repo https://" + c.login + "/" + gitlabtest.Project
		view := strings.Replace(r.mergeCommand(), "merge", "view", 1) // the test server merges nothing
		for command, want := range map[string]string{
			log: cause, review: "It leaks.", view: "merge_requests/7", "glab mr list" + repo: "!7", "glab ci list" + repo: "failed",
		} {
			cmd := exec.CommandContext(t.Context(), "sh", "-c", command)
			cmd.Dir = home
			if out, err := cmd.CombinedOutput(); err != nil || !strings.Contains(string(out), want) {
				t.Errorf("%s: %v: want %q in %.500s", command, err, want, out)
			}
		}
	}
}
