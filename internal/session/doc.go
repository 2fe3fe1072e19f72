// Package wake wakes idle sessions of agents when mail comes.
//
// One process waits for each session: the waiter. It runs in a hook or a plugin of
// the agent's host, looks at the inbox whenever the database changes, and ends with
// the host. Waiter decides when to wake the session. A Registration sees to it that
// there is one waiter for a session, and remembers the wake-ups. Sessions reads what
// all of them remember.
package session
