// Package routes builds the outbox's routes from the configuration and from --deliver. Start with [Builder.Routes].
//
// This package is not covered by the guides and may change in any release.
//
// A route names its receiver, verifier and ledger with a string called a SPEC. A SPEC has two parts, the form and the
// rest (see spec.go). In exec:PROGRAM, for example, the form is "exec" and the rest is PROGRAM. The caller supplies the
// adapters through [Receivers], so the tundish program can check a configuration without linking in HTTP support.
package routes

import (
	"github.com/tundish-go/tundish/app"
	"github.com/tundish-go/tundish/ports/delivery"
)

// These are the forms of a SPEC: the prefixes that select a kind of adapter.
const (
	FormExec     = "exec"
	FormHTTP     = "http" // also for https; the rest is the whole URL
	FormOpencode = "opencode"
	FormInbox    = "inbox"
	FormMail     = "mail" // has no second part
)

// Receivers builds the adapter described by a SPEC such as exec:PROGRAM. Its errors have code Invalid and never include
// secrets.
type Receivers interface {
	// Deliverer builds the deliverer for a SPEC.
	Deliverer(form, rest string) (delivery.Deliverer, error)
	// Verifier builds the verifier for a SPEC of the form exec or opencode. The kind argument identifies the kind of
	// deliverer whose sends it will verify.
	Verifier(form, rest, kind string) (delivery.Verifier, error)
	// Ledger builds the probe for a SPEC of the form exec.
	Ledger(rest string) (delivery.LedgerProbe, error)
	// Check is called when a worker starts, to verify that everything a SPEC needs is available. If something is
	// missing but could still be installed later, such as a program, Check returns a warning instead of an error.
	Check(form, rest string) (warning string, err error)
}

// Local holds the dependencies of the inbox and mail forms, both of which deliver to the outbox's own database.
type Local struct {
	Inbox  *app.Inbox
	Sender string // the name under which the mail form sends messages
	// HasSession reports whether an agent has a session on this machine. It is nil in the library, which does not read
	// session records.
	HasSession func(name string) bool
}
