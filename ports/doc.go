// Package ports defines small interfaces for the application's external dependencies: the clock (clock.go), expressions
// (expression.go), and the canonical form of payloads (payload.go). Their signatures use only the standard library.
//
// The other ports and their tests are in separate packages:
//
//   - [github.com/tundish-go/tundish/ports/storage] defines the storage interfaces.
//   - [github.com/tundish-go/tundish/ports/delivery] defines the interfaces that send a prompt and verify its arrival.
//   - [github.com/tundish-go/tundish/ports/porttest] is the conformance suite that every store must pass.
package ports
