//go:build unix

package receivers

import (
	"context"
	"errors"
	"os"
	"testing"

	"github.com/tundish-go/tundish/adapters/config/routes"
	"github.com/tundish-go/tundish/domain/outbox"
	"github.com/tundish-go/tundish/ports/delivery"
)

// Rules: OUT-15.25
func TestRelativePathsOutlastAChangeOfFolder(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv(varTokenFile, "token")
	r := New(routes.Local{})
	deliverer, delivererErr := r.Deliverer(routes.FormExec, "./sh script")
	verifier, verifierErr := r.Verifier(routes.FormExec, "sh script", "")
	ledger, ledgerErr := r.Ledger("sh script")
	if err := errors.Join(
		delivererErr, verifierErr, ledgerErr, os.Symlink("/bin/sh", "sh"),
		os.WriteFile("script", []byte("echo delivered"), 0o600), os.WriteFile("token", []byte("secret"), 0o600),
	); err != nil {
		t.Fatal(err)
	}

	t.Chdir(t.TempDir())
	send := delivery.Send{Held: func(context.Context) error { return nil }, Note: func(context.Context, string) error { return nil }}
	if err := deliverer.Deliver(t.Context(), send); err != nil {
		t.Errorf("the deliverer: %v", err)
	}
	if _, err := verifier.Verify(t.Context(), outbox.Entry{}); err != nil {
		t.Errorf("the verifier: %v", err)
	}
	if _, err := ledger(t.Context(), "w", "s", "id", 1); err != nil {
		t.Errorf("the ledger: %v", err)
	}
	if _, err := r.Check(routes.FormHTTP, ""); err != nil {
		t.Errorf("the token: %v", err)
	}
}
