// Package session tracks the sessions of agents on this machine: it identifies them, delivers their
// mail in hooks, and wakes them when they are idle.
//
// This package observes and applies, while cmd/internal/domain/session, imported as rules, decides. The
// subpackages read processes, git and terminals, and store records and lock files. Hooks write the
// records. Commands in an agent's shell only read them (SES-2).
//
// Start with hookCall.run in deliver.go, which lists the steps of a hook. [Registry.Identify] finds
// the session of a hook, and [Registry.Caller] the session of a command. A [Waiter], of which each
// session has one, wakes an idle session.
package session
