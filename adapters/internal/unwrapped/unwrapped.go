// Package unwrapped lets a publish reach a store's states even if a user's type wraps the store.
// Such a wrapper hides the optional ports, but passes the context on, so the transaction is handed
// back through the context.
package unwrapped

import (
	"context"

	"github.com/tundish-go/tundish/ports/storage"
)

// Offer hands tx to the caller of Update, and returns tx. A caller asks for it by storing a
// *storage.StateWriter in ctx, with the nil pointer of that type as the key. Only the first
// transaction is stored there.
func Offer[Tx storage.StateWriter](ctx context.Context, tx Tx) Tx {
	if slot, ok := ctx.Value((*storage.StateWriter)(nil)).(*storage.StateWriter); ok && *slot == nil {
		*slot = tx
	}
	return tx
}
