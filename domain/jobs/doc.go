// Package jobs implements the rules for the items of a leasing subscription: an item's state (tracking.go), a queue's
// progress (counts.go), which jobs can be canceled (cancel.go), how a consumer takes them (consumer.go), and which ones
// a session may receive (allowance.go).
//
// This package is not covered by the guides and may change in any release.
package jobs
