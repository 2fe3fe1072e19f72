// Package domain defines the error type and codes that all layers use, and the rules for text that they share.
//
// Its subpackages contain the rest of the library's rules. They are pure: they do no I/O, and take the current time as
// an argument. Start with domain/inbox and domain/outbox.
package domain
