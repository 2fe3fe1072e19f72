//go:build unix

package opencodetest_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The plugin's command is replaced by one that has mail once, at the end of a turn.
// Rules: OUT-15.19
func TestMailAtTheEndOfATurnKeepsPlanMode(t *testing.T) {
	const mail = "A build has failed."
	server := newOpencode(t, startModel(t))
	source, err := os.ReadFile("../../../cmd/internal/setup/settings/opencode_plugin.js")
	if err != nil {
		t.Fatal(err)
	}
	command := `["sh", "-c", "grep -q session.idle && mkdir pulled && echo ` + mail + `"]`
	path := filepath.Join(server.home, ".config", "opencode", "plugins", "tundish.js")
	if err := os.WriteFile(path, []byte(strings.Replace(string(source), `["tundish"]`, command, 1)), 0o600); err != nil {
		t.Fatal(err)
	}
	server.start(t)
	session := server.planningSession(t)
	server.once(t, session, mail, true)
	server.stillPlans(t, session)
}
