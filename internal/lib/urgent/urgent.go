// Package urgent tells a store that a lease depends on a call. A store with a limit of connections
// serves such calls first (PG-9.6). The mark is in the context, because the ports cannot grow.
package urgent

import (
	"context"
	"time"
)

type key struct{}

// From returns a context whose calls are urgent from start on, by this machine's clock.
func From(ctx context.Context, start time.Time) context.Context {
	return context.WithValue(ctx, key{}, start)
}

// Now returns a context whose calls are urgent at once.
func Now(ctx context.Context) context.Context { return From(ctx, time.Now()) }

// Start returns when a call with ctx becomes urgent. Ok is false if it never does.
func Start(ctx context.Context) (start time.Time, ok bool) {
	start, ok = ctx.Value(key{}).(time.Time)
	return start, ok
}
