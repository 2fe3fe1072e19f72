// Package jobs has the rules for the items of a subscription that leases: what has become of one (tracking.go), how far
// a queue has got (counts.go), which can be cancelled (cancel.go), how a consumer takes them (consumer.go), and which
// ones a session may get (allowance.go).
//
// No guide shows this package, so any release may change it.
package jobs
