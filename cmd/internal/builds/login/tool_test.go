//go:build unix

package login

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/cmd/internal/lib/searchpath"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forges"
)

// install makes a script the only tool, and returns its folder.
func install(t *testing.T, name, script string) string {
	folder := t.TempDir()
	t.Setenv("PATH", folder)
	if err := os.WriteFile(filepath.Join(folder, name), []byte("#!/bin/sh\n"+script), 0o700); err != nil {
		t.Fatal(err)
	}
	return folder
}

// Rules: WATCH-18.6, WATCH-5.9
func TestNewLoginIsAdvisedOnlyIfItHelps(t *testing.T) {
	const older = `[ $2 = git-credential ] || { echo unknown flag >&2; exit 1; }; `
	server := forges.Servers{"lab.test": {Kind: forges.GitLab}}.Server("lab.test")
	for name, c := range map[string]struct {
		script, says string
		advisesLogin bool
	}{
		"no login":            {`echo '{"message":"glab is not authenticated."}'`, "there is no token", true},
		"no network":          {`echo '{"message":"failed to refresh token: no route"}'`, `glab says: "failed to refresh token: no route"`, false},
		"refused renewal":     {`echo '{"message":"failed to refresh token: oauth2: invalid_grant"}'`, "refuses to renew", true},
		"broken settings":     {`echo bad line glpat-made-up-0123456789ab >&2; exit 1`, `"bad line ***"`, false},
		"older, and no login": {older + "exit 1", "there is no token", true},
		"older, with a token": {older + "echo username=me; echo password=made-up", "made-up", true},
		"older, by browser":   {older + "echo username=oauth2; echo password=made-up", "made-up this glab is too old", false},
	} {
		install(t, "glab", c.script)
		token, err := Find(t.Context(), searchpath.Lookup{}, server, func(string) string { return "" })
		said := token.Value + " " + token.Renewal(server)
		if err != nil {
			said = forges.TextForPerson(err)
			if isDenied := domain.CodeOf(err) == domain.Denied; isDenied != c.advisesLogin || strings.Contains(err.Error(), "says") {
				t.Errorf("%s: the error is %v, with the code %v", name, err, domain.CodeOf(err))
			}
		}
		if !strings.Contains(said, c.says) || strings.Contains(said, "auth login") != c.advisesLogin {
			t.Errorf("%s: got %q", name, said)
		}
	}
}

// Rules: WATCH-18.7
func TestSSHHostLeadsToItsServer(t *testing.T) {
	folder := install(t, "tea", `echo '[{"url":"https://tea.test:3000","ssh_host":"git.tea.test:2222"}]'`)
	if err := os.WriteFile(filepath.Join(folder, "config.yml"), []byte("hosts: {plain.test: {}, lab.test: {ssh_host: Shell.test}}"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv("GLAB_CONFIG_DIR", folder)
	for host, want := range map[string]string{"shell.test": "lab.test", "git.tea.test": "tea.test", "other.test": "", "": ""} {
		if got := ServerOfSSHHost(t.Context(), searchpath.Lookup{}, host, os.Getenv); got != want {
			t.Errorf("%q leads to %q, want %q", host, got, want)
		}
	}
}
