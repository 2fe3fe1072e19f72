// Package session knows the sessions of agents on this machine: who each one is, what its
// hooks deliver, and how mail wakes it.
//
// A session is a process of a host. It shows one conversation at a time, and keeps its name
// when another one begins. The Registry has a record of each. Hooks write these records, and
// commands in the agent's shell only read them, so they are outside of what a sandbox may
// change (SES-2).
//
// Identify finds the session of a hook, and Caller that of a command. Deliver prints a
// session's mail at an event. A Waiter, one process for each session, wakes it when it is idle.
package session
