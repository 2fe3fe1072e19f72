package app

import (
	"context"
	"fmt"
	"log/slog"
	"slices"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/lib/trouble"
)

// loss is a removal that no pull will report, and that nobody may expect (RET-6).
type loss struct {
	unsubscribed bool
	deadLetters  []int64 // ascending
}

func (t trim) loss(r removal, readers []inbox.QueueReader) (l loss) {
	if !t.sparing() || len(r.items) == len(t.gone) {
		return l
	}
	l.unsubscribed = len(readers) == 0 && t.limits.byDefault && len(t.held) == 0
	for _, lease := range r.leases {
		if _, gone := slices.BinarySearch(t.gone, lease.Item); lease.Parked && !gone {
			l.deadLetters = append(l.deadLetters, lease.Item)
		}
	}
	l.deadLetters = slices.Compact(l.deadLetters)
	return l
}

// warnOfLosses reports committed losses. A queue without a subscription is named only once.
func (in *Inbox) warnOfLosses(ctx context.Context, all []retentionResult) {
	for _, r := range all {
		l := r.loss
		if n := len(l.deadLetters); n > 0 {
			warn(ctx, "the count limit removed dead letters older than a week from the queue %q: %d of the items %d to %d; unpark them sooner, or raise max_items",
				r.queue, n, l.deadLetters[0], l.deadLetters[n-1])
		}
		if !l.unsubscribed {
			continue
		}
		if _, warned := in.warnedQueues.LoadOrStore(r.queue, true); !warned {
			warn(ctx, "the queue %q has no subscription, so the default limit of %d items removes its oldest ones unread; subscribe first, or set max_items",
				r.queue, inbox.DefaultRetention().MaxItems)
		}
	}
}

func warn(ctx context.Context, format string, args ...any) {
	if note, ok := ctx.Value(trouble.NoteKey{}).(func(string, ...any)); ok {
		note(format, args...)
		return
	}
	slog.WarnContext(ctx, "tundish: "+fmt.Sprintf(format, args...))
}
