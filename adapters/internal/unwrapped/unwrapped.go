// Package unwrapped lets a publish reach the states of a store through a user's wrapper, which
// hides optional ports but passes the context on.
package unwrapped

import (
	"context"

	"github.com/tundish-go/tundish/ports/storage"
)

// Offer gives tx to the caller of Update, if that has put a *storage.StateWriter into ctx under the
// nil pointer of that type. It returns tx.
func Offer[Tx storage.StateWriter](ctx context.Context, tx Tx) Tx {
	if slot, ok := ctx.Value((*storage.StateWriter)(nil)).(*storage.StateWriter); ok && *slot == nil {
		*slot = tx
	}
	return tx
}
