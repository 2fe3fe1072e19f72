// Package ports has small interfaces for what the use cases need from outside: the clock
// (clock.go), expressions (expression.go), and the canonical form of payloads (payload.go). Their
// signatures use only the standard library.
//
// The other ports, and their tests, have their own packages:
//
//   - [github.com/tundish-go/tundish/ports/storage] has the interfaces of a store.
//   - [github.com/tundish-go/tundish/ports/delivery] has those that send a prompt and verify its arrival.
//   - [github.com/tundish-go/tundish/ports/porttest] is the conformance suite that every store must pass.
package ports
