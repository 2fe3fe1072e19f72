package app

import (
	"context"
	"fmt"
	"log/slog"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/trouble"
)

// warnOfLosses logs the retention warnings of a committed transaction. The warning that a queue
// without a subscription loses items is logged only once for each queue (RET-6.2).
func (in *Inbox) warnOfLosses(ctx context.Context, results []retentionResult) {
	for _, r := range results {
		w := r.warning
		if n := len(w.DeadLetters); n > 0 {
			warn(ctx, "the count limit removed dead letters older than a week from the queue %q: %d of the items %d to %d; unpark them sooner, or raise max_items",
				r.queue, n, w.DeadLetters[0], w.DeadLetters[n-1])
		}
		if !w.Unsubscribed {
			continue
		}
		if _, warned := in.warnedQueues.LoadOrStore(r.queue, true); !warned {
			warn(ctx, "the queue %q has no subscription, so the default limit of %d items removes its oldest ones unread; subscribe first, or set max_items",
				r.queue, inbox.DefaultRetention().MaxItems)
		}
	}
}

// warn passes a warning to the function that a command has put into ctx, or else to the default logger.
func warn(ctx context.Context, format string, args ...any) {
	if note, ok := ctx.Value(trouble.NoteKey{}).(func(string, ...any)); ok {
		note(format, args...)
		return
	}
	slog.WarnContext(ctx, "tundish: "+fmt.Sprintf(format, args...))
}
