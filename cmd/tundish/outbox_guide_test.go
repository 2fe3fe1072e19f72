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

// withOutboxScript returns a place in which the outbox guide's script is saved as to-agent.sh.
func withOutboxScript(t *testing.T, b build) guide {
	t.Helper()
	for _, tool := range []string{"git", "jq"} {
		if _, err := exec.LookPath(tool); err != nil {
			t.Skip(tool, "is not installed")
		}
	}
	text, err := os.ReadFile("../../docs/guides/outbox.md")
	if err != nil {
		t.Fatal(err)
	}
	script := regexp.MustCompile(`# to-agent.sh .*\n( {4}.*\n)+`).Find(text)
	if script == nil {
		t.Fatal("the outbox guide has no to-agent.sh")
	}

	g := newGuide(t, b)
	if err := os.WriteFile(filepath.Join(g.folder, "to-agent.sh"), script, 0o600); err != nil {
		t.Fatal(err)
	}
	return g
}

func TestTheOutboxGuidesScriptLosesNoPrompt(t *testing.T) {
	t.Parallel()
	// The test's process plays the host.
	const startsSession = `echo '{"hook_event_name":"SessionStart","session_id":"one","cwd":"'"$PWD"'/app"}' |
		CLAUDE_CODE_ENTRYPOINT=cli CLAUDE_PID=$PPID tundish pull --due --auto --hook claude-code`
	cases := []struct{ name, flags, session, introduce string }{
		{"a session that has had no mail", "", "app.claude", startsSession},
		{"a name that looks like a flag", "", "-h", "tundish send -- -h hello; tundish pull --due --as=-h"},
		{"another database", "--db own.db", "fixer", "tundish --db own.db send fixer hello; tundish --db own.db pull --due --as fixer"},
	}
	eachDriver(t, func(t *testing.T, b build) {
		g := withOutboxScript(t, b)
		for _, c := range cases {
			tundish := "tundish " + c.flags
			g.must(t, "sh", "-ec", tundish+" outbox accept -- app "+c.session+" 'run the tests'\n"+c.introduce)
			g.must(t, "sh", "-ec", tundish+" outbox run --once --deliver 'exec:sh to-agent.sh "+c.flags+"'")

			if mail := g.must(t, "sh", "-ec", tundish+" list mail:"+c.session); !strings.Contains(mail, "run the tests") {
				t.Errorf("%s: the mailbox has no prompt:\n%s", c.name, mail)
			}
		}
	})
}

func TestTheOutboxGuidesScriptKeepsAPromptForAMistypedSession(t *testing.T) {
	t.Parallel()
	// The first name is unknown. The second is the start of a real one, and the third matches that
	// one as a pattern. The fourth has a mailbox, because somebody has mistyped it before.
	mistyped := []string{"fxier", "fix", "fix.r", "fixre"}
	eachDriver(t, func(t *testing.T, b build) {
		g := withOutboxScript(t, b)
		g.must(t, "sh", "-ec", "tundish send fixer hello; tundish pull --due --as fixer; tundish send fixre hello")
		for _, session := range mistyped {
			g.must(t, "sh", "-ec", "tundish outbox accept app "+session+" 'run the tests'")
		}

		counts := g.must(t, "sh", "-ec", "tundish outbox run --once --deliver 'exec:sh to-agent.sh'")
		if !strings.Contains(counts, "delivered 0") {
			t.Errorf("the worker reports %s", counts)
		}
		waiting := g.must(t, "sh", "-ec", "tundish outbox list")
		for _, session := range mistyped {
			if !strings.Contains(waiting, "no agent is called "+session+";") {
				t.Errorf("the outbox has no error for %s:\n%s", session, waiting)
			}
			if mail := g.must(t, "sh", "-ec", "tundish list mail:"+session); strings.Contains(mail, "run the tests") {
				t.Errorf("the prompt for %s was sent: %s", session, mail)
			}
		}
	})
}
