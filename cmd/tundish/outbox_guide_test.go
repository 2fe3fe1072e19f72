//go:build unix

package main_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The guide's script exits 0 whenever tundish does, so a prompt that goes astray counts as delivered.
func TestTheOutboxGuidesScriptLosesNoPrompt(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("jq"); err != nil {
		t.Skip("jq is not installed")
	}
	text, err := os.ReadFile("../../docs/guides/outbox.md")
	if err != nil {
		t.Fatal(err)
	}
	script := regexp.MustCompile(`jq -r .text.*`).Find(text)
	eachDriver(t, func(t *testing.T, b build) {
		g := newGuide(t, b)
		if err := os.WriteFile(filepath.Join(g.folder, "to-agent.sh"), script, 0o600); err != nil {
			t.Fatal(err)
		}
		for _, c := range []struct{ flags, session string }{{"", "-h"}, {"--db own.db", "app.claude"}} {
			tundish := "tundish " + c.flags
			mail := g.must(t, "sh", "-ec", tundish+" outbox accept -- app "+c.session+" 'run the tests'\n"+
				tundish+" outbox run --once --deliver 'exec:sh to-agent.sh "+c.flags+"'\n"+
				tundish+" list mail:"+c.session)
			if !strings.Contains(mail, "run the tests") {
				t.Errorf("the mailbox of %s in %q has no prompt:\n%s", c.session, c.flags, mail)
			}
		}
	})
}
