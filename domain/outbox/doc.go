// Package outbox implements the rules of the outbox. An [Entry] is an accepted prompt, and a [Lane] is the session that
// it is for. Start reading at [Policy.Next] in transition.go, the state machine of an entry. It is a pure function of
// an entry, an event, the policy and the time. The worker in package app/outbox does the I/O, and feeds the results
// back as events. The example takes a prompt from [Config.Admit] to [Finish] without any store.
//
// A send can end with an unknown outcome, for example after a timeout. A route may have two ways to
// resolve that. A verifier checks whether the last send arrived. A ledger is the receiver's own
// record of each numbered attempt.
//
// Two invariants always hold. First, no entry is lost: it is deleted only after it was delivered or dismissed. Second,
// an entry with an unknown outcome is not sent again, unless a verifier or a person authorizes it, or the receiver
// ignores duplicates.
//
// The other files contain the supporting rules: choose.go picks a lane's next entry, check.go schedules checks for
// prompts in error, same_text.go distinguishes prompts with identical text, turns.go waits for an agent's turn to end,
// failover.go handles a database that has gone back in time, and load.go and lease.go share lanes among workers.
// notes.go contains the messages that listings show for some of these facts.
package outbox
