// Package routes makes the routes of the outbox from the configuration and from --deliver.
// It links no receiver, so the program tundish can check a configuration.
package routes

import (
	"context"

	"github.com/tundish-go/tundish/ports/delivery"
)

// The forms of what a route names.
const (
	FormExec     = "exec"
	FormHTTP     = "http" // https too: the rest is the whole address
	FormOpencode = "opencode"
	FormInbox    = "inbox"
)

// Receivers makes what routes name. Errors have code Invalid and show no secret.
type Receivers interface {
	// Deliverer makes the deliverer of a form from the rest of its text.
	Deliverer(form, rest string) (delivery.Deliverer, error)
	// Verifier makes a verifier of sends of a kind of deliverer: a program, or an
	// opencode server.
	Verifier(form, rest, kind string) (delivery.Verifier, error)
	// Ledger makes a probe of a program.
	Ledger(rest string) (delivery.LedgerProbe, error)
	// Check looks, when a worker starts, whether what a form needs is there. A
	// warning is for what may still come; empty means that all is well.
	Check(form, rest string) (warning string, err error)
}

// Publish publishes a payload into a queue of the inbox, unless one with that id
// for duplicates was published before.
type Publish func(ctx context.Context, queue, key, dedupe string, payload []byte) error
