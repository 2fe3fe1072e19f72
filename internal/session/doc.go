// Package session knows the sessions of agents on this machine: who each one is, what its
// hooks deliver, and how mail wakes it.
//
// It observes, lets internal/domain/session decide, and applies the result. The packages below it
// read processes, git and screens, and store records and marks. Hooks write the records, and
// commands in the agent's shell only read them (SES-2).
//
// Identify finds the session of a hook, and Caller that of a command. Deliver prints a
// session's mail at an event. A Waiter, one process for each session, wakes it when it is idle.
package session
