package selection

import (
	"context"

	"github.com/tundish-go/tundish/app/internal/txn"
	"github.com/tundish-go/tundish/domain/inbox"
)

// TextOf returns what a pull would print for an item if that were unread, or "" if it would skip it. Items must come in
// ascending order. Under select latest, any newer match replaces the item.
func (e *Evaluator) TextOf(ctx context.Context, r txn.Reader, item inbox.Item) (string, error) {
	if err := e.Compile(); err != nil {
		return "", err
	}
	if e.rules.Select == inbox.Latest {
		w, err := e.searchOf(ctx, r, item.Queue)
		if err != nil {
			return "", err
		}
		if newest, _, err := w.newestMatch(inbox.Item{ID: item.ID}); err != nil || newest > item.ID {
			return "", err
		}
	}

	outcome, err := e.Judge(ctx, r, item)
	if err == nil && outcome.IsUntried {
		err = context.Cause(ctx)
	}
	return e.evaluations[item.ID].text, err
}
