// Package domain defines the error type and error codes used by every layer, along with shared rules for handling text.
//
// Its subpackages contain the rest of the library's rules. All of them are pure: they perform no I/O and take the
// current time as an argument. Start with domain/inbox and domain/outbox.
package domain
