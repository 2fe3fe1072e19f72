package config

import (
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

// Rules: HOOK-IN-1.1
func TestListenSectionIsLoaded(t *testing.T) {
	path := write(t, `format: 1
listen:
  hosts: [Hooks.example.com]
  slack: {secret_file: /srv/slack}
  github:
    queue: ci
    secret_file: github
  json:
`)
	got, err := Load(path, noHome(t))
	if err != nil {
		t.Fatal(err)
	}
	want := Listen{
		Hosts: []string{"hooks.example.com"},
		Webhooks: []Webhook{
			{Sender: "slack", Queue: "slack", SecretFile: "/srv/slack"},
			{Sender: "github", Queue: "ci", SecretFile: filepath.Join(filepath.Dir(path), "github")},
		},
	}
	if diff := cmp.Diff(want, got.Listen, cmpopts.IgnoreUnexported(Webhook{})); diff != "" {
		t.Error(diff)
	}
	_, err = got.Listen.Webhooks[1].Secret()
	refused(t, err, 7, "listen.github.secret_file", "does not exist")
}
