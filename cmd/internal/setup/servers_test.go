package setup

import (
	"errors"
	"maps"
	"os"
	"strings"
	"testing"

	"github.com/tundish-go/tundish/adapters/config"
	"github.com/tundish-go/tundish/domain"
	"github.com/tundish-go/tundish/domain/forges"
)

func TestAServerThatCannotBeAddedGetsALineToPaste(t *testing.T) {
	db := unopenedDatabase{home: t.TempDir()}
	path, _ := db.ConfigurationFile()
	write := func(hosts string) {
		if err := os.WriteFile(path, []byte("format: 1\nwatch: {hosts: "+hosts+"}\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	servers := forges.Servers{
		"git.example.com": {Kind: forges.GitLab, API: "https://git.example.com/lab/api/v4"},
		"tea.example.com": {Kind: forges.Gitea},
	}
	write("null") // init can add nothing to this layout

	change, err := planConfiguration(db, servers, false)

	refusal, _ := errors.AsType[*domain.Error](err)
	if change != nil || refusal == nil || refusal.Code != domain.Denied || !strings.Contains(refusal.Text, path) {
		t.Fatalf("got %+v and %v, want a refusal that names %s", change, err, path)
	}

	_, lines, _ := strings.Cut(refusal.Remedy, "run init again: ")
	write("{" + lines + "}")
	if pasted, err := config.Load(path, os.UserHomeDir); err != nil || !maps.Equal(pasted.Watch.Hosts, servers) {
		t.Errorf("the remedy %q gives %+v (%v)", refusal.Remedy, pasted.Watch.Hosts, err)
	}
}
