// Package outbox implements the rules of the outbox. An [Entry] is an accepted prompt, and its [Lane] identifies the
// session that it is addressed to. Start with [Policy.Next] in transition.go, which is the state machine for an entry.
// It is a pure function of the entry, an event, the policy and the time. The worker in package app/outbox performs the
// I/O and feeds the results back as events. The example takes a prompt from [Config.Admit] to [Finish] without using a
// store.
//
// A send can end with an unknown outcome, for example after a timeout. A route can offer two ways to find out what
// happened: a verifier, which checks whether the last send arrived, and a ledger, which is the receiver's own record of
// each numbered attempt. An entry is "in error" when the worker has given up on it and set its status to [StatusError].
//
// Two invariants always hold. First, no entry is lost: an entry is deleted only after it has been delivered or
// dismissed. Second, an entry with an unknown outcome is not sent again unless a verifier or a person authorizes it, or
// the receiver ignores duplicates.
//
// The other files contain the supporting rules:
//
//   - choose.go picks a lane's next entry.
//   - outage.go keeps a lane in order while its receiver is unavailable.
//   - check.go schedules checks for prompts in error.
//   - same_text.go distinguishes prompts with identical text.
//   - turns.go makes a prompt wait for the end of an agent's turn.
//   - failover.go handles a database that has reverted to an earlier state.
//   - load.go and lease.go distribute lanes among workers.
//   - notes.go contains the messages that listings show for some of these situations.
package outbox
