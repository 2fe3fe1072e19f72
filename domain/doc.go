// Package domain has the error type and codes that all layers use, and the rules for text that they share.
//
// The packages below it have all other rules of the library. They are pure: they do no I/O, and get the time as an
// argument. Start with domain/inbox and domain/outbox.
package domain
