// Package retention decides which items a publish removes from its queue. It builds on the released
// rules in domain/inbox, and adds those that our programs apply on top: the limits of other owners
// (RET-5), sparing dead letters and waiting jobs (RET-6), and applying the default limit in steps
// (RET-7).
//
// All functions are pure, and times are Unix seconds. Start with [Trim] in trim.go. Package app
// reads the facts for a Trim, calls its methods in order, and stores the result.
package retention
