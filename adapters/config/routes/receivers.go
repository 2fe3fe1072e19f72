// Package routes builds the outbox's routes from the configuration and from --deliver. Start
// reading at [Builder.Routes].
//
// No guide shows this package, so any release may change it.
//
// A route names its receiver, verifier and ledger by a string called a SPEC, such as exec:PROGRAM. A SPEC has two parts
// (spec.go): its form, here "exec", and the rest, here PROGRAM. The caller supplies the adapters through [Receivers],
// so the tundish program can check a configuration without linking HTTP.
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

// Receivers builds the adapter that a SPEC, such as exec:PROGRAM, describes. Its errors have code Invalid and never
// include secrets.
type Receivers interface {
	// Deliverer builds the deliverer for a SPEC.
	Deliverer(form, rest string) (delivery.Deliverer, error)
	// Verifier builds the verifier for a SPEC of the form exec or opencode. Kind is the kind of the
	// deliverer whose sends it will verify.
	Verifier(form, rest, kind string) (delivery.Verifier, error)
	// Ledger builds the probe for a SPEC of the form exec.
	Ledger(rest string) (delivery.LedgerProbe, error)
	// Check verifies, when a worker starts, that what a SPEC needs is available. If something is
	// missing that may still be installed later, such as a program, it returns a warning instead of
	// an error.
	Check(form, rest string) (warning string, err error)
}

// Local holds what the inbox and mail forms need. Both deliver to the outbox's own database.
type Local struct {
	Inbox  *app.Inbox
	Sender string // the name under which the mail form sends messages
	// HasSession reports whether an agent has a session on this machine. It is nil in the library, which does not read
	// session records.
	HasSession func(name string) bool
}
