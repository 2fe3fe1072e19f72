// Package routes builds the outbox's routes from the configuration and from --deliver. Start
// reading at [Builder.Routes].
//
// A route names its receiver, verifier and ledger by a SPEC, such as exec:PROGRAM. A SPEC consists
// of a form and the rest (spec.go). The adapters come in through [Receivers], so the program
// tundish can check a configuration without linking HTTP.
package routes

import (
	"context"

	"github.com/tundish-go/tundish/ports/delivery"
)

// These are the forms of a SPEC.
const (
	FormExec     = "exec"
	FormHTTP     = "http" // also for https; the rest is the whole URL
	FormOpencode = "opencode"
	FormInbox    = "inbox"
)

// Receivers builds the adapters for SPECs. Its errors have code Invalid and show no secret.
type Receivers interface {
	// Deliverer builds the deliverer for a SPEC.
	Deliverer(form, rest string) (delivery.Deliverer, error)
	// Verifier builds the verifier for a SPEC of the form exec or opencode. Kind is the kind of the
	// deliverer whose sends it will verify.
	Verifier(form, rest, kind string) (delivery.Verifier, error)
	// Ledger builds the probe for a SPEC of the form exec.
	Ledger(rest string) (delivery.LedgerProbe, error)
	// Check verifies, when a worker starts, that what a SPEC needs is available. It returns a
	// warning for something that may still appear later, such as a program.
	Check(form, rest string) (warning string, err error)
}

// Publish publishes a payload to a queue of the inbox, unless one with the same dedupe id was
// published before.
type Publish func(ctx context.Context, queue, key, dedupe string, payload []byte) error
