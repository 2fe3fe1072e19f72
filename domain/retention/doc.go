// Package retention decides which items a publish removes from its queue. It builds on the public rules in domain/inbox
// and adds three of its own:
//
//   - It respects the higher limits that other configurations, called owners, have stored in the database (RET-5).
//   - It keeps, or "spares", dead letters and waiting jobs that are over the count limit (RET-6).
//   - It applies the default limit in steps rather than on every publish (RET-7).
//
// This package is not covered by the guides and may change in any release.
//
// All functions are pure, and times are Unix seconds. Start with [Trim] in trim.go. Package app
// reads the facts for a Trim, calls its methods in order, and stores the result.
package retention
