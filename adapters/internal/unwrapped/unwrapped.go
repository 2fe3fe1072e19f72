// Package unwrapped lets a publish read and write a store's states, which are named, versioned
// values, even if a user's type wraps the store. Such a wrapper may hide the optional interface
// [storage.StateWriter], but it passes the context on. So the store hands its own transaction back
// to the caller through the context.
package unwrapped

import (
	"context"

	"github.com/tundish-go/tundish/ports/storage"
)

// Offer makes tx available to the caller of the store's Update, and returns tx. To receive it, the
// caller puts a pointer to a nil storage.StateWriter variable in ctx, under the key
// (*storage.StateWriter)(nil). Offer sets that variable to tx, unless an earlier transaction has
// set it.
func Offer[Tx storage.StateWriter](ctx context.Context, tx Tx) Tx {
	if slot, ok := ctx.Value((*storage.StateWriter)(nil)).(*storage.StateWriter); ok && *slot == nil {
		*slot = tx
	}
	return tx
}
