// Package ports has small interfaces for what the use cases need from outside: the clock
// (clock.go), expressions (expression.go), and the canonical form of payloads (payload.go). Their
// signatures use only the standard library. The interfaces of a store are in ports/storage.
package ports
