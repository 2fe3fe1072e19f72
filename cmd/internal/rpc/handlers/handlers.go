// Package handlers implements the operations that MCP and plain JSON-RPC both offer, with the same arguments. Each
// handler identifies its caller, validates its input and calls the service.
package handlers

import (
	"context"

	"github.com/tundish-go/tundish/cmd/internal/netprogram"
	"github.com/tundish-go/tundish/cmd/internal/rpc"
	"github.com/tundish-go/tundish/cmd/internal/service"
	"github.com/tundish-go/tundish/domain"
)

// DefaultListItems is the length of a list whose call gives no limit.
const DefaultListItems = 20

// Set holds the state that the handlers of one connection share.
type Set struct {
	deps          netprogram.ServerDeps
	serviceLock   chan struct{} // a semaphore of size one; see WithService
	servesProgram bool          // a call's "as" may name any subscriber, and a send may wait for any time
}

// ForAgent returns the handlers for an agent's host.
func ForAgent(deps netprogram.ServerDeps) *Set {
	return &Set{deps: deps, serviceLock: make(chan struct{}, 1)}
}

// ForProgram returns the handlers for a program, such as the Python client.
func ForProgram(deps netprogram.ServerDeps) *Set {
	return &Set{deps: deps, serviceLock: make(chan struct{}, 1), servesProgram: true}
}

// WithService calls do while no other call is using the service. The order of calls does not ensure
// that by itself, because a cancelled call may still be running when the next one begins (MCP-7).
func (s *Set) WithService(ctx context.Context, c *rpc.Call, do func(*service.Service) error) error {
	select {
	case s.serviceLock <- struct{}{}:
		defer func() { <-s.serviceLock }()
		if !c.IsCancelled() { // the SDK cancels ctx only a moment later
			return do(s.deps.Service)
		}
	case <-ctx.Done():
	}
	return &domain.Error{Code: domain.Deadline, Text: "the call was cancelled before it began", Err: context.Cause(ctx)}
}
