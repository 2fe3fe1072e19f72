//go:build unix

package inboxcmd

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/tundish-go/tundish/adapters/config"
)

// The server, and the command that it prints for the sender, read the same secret.
// Rules: IN-1.1
func TestSecretIsReadAsEditorsSaveIt(t *testing.T) {
	hook := config.Webhook{SecretFile: filepath.Join(t.TempDir(), "my secret")}
	for _, text := range []string{"s3cret", "s3cret\n", "s3cret\r\n", "\uFEFFs3cret", "s3cret\u00A0\n"} {
		if err := os.WriteFile(hook.SecretFile, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		secret, err := hook.Secret()
		if err != nil || secret != "s3cret" {
			t.Errorf("%q gives %q, %v", text, secret, err)
		}
		sent, err := exec.CommandContext(t.Context(), "sh", "-c", `printf %s "`+shellSecret(hook.SecretFile, secret)+`"`).Output()
		if err != nil || string(sent) != secret {
			t.Errorf("of %q the shell makes %q, %v", text, sent, err)
		}
	}
}
