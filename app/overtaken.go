package app

import (
	"context"
	"slices"

	"github.com/tundish-go/tundish/domain/forge"
	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// laterEvent is an item that was read ahead. A scan parses each only once.
type laterEvent struct {
	id int64
	forge.Webhook
}

// skipOvertaken takes back the match of a failed build if one of the next stepItems items has
// made it stale. If the time runs out, the failure is delivered (REC-5).
func (e *evaluator) skipOvertaken(ctx context.Context, r storage.Reader, item inbox.Item) error {
	if o, known := e.evaluations[item.ID]; !known || o.result != inbox.Matched || !forge.WithdrawsFixed(e.rules.Filter) {
		return nil
	}
	if at := slices.IndexFunc(e.ahead, func(l laterEvent) bool { return l.id == item.ID }); at >= 0 {
		e.ahead = e.ahead[at:]
	} else {
		e.ahead = []laterEvent{{item.ID, forge.ParseWebhook(item.Payload)}}
	}
	failure := e.ahead[0].Webhook
	stale := slices.ContainsFunc(e.ahead[1:], func(l laterEvent) bool { return l.Overtakes(failure) })
	var err error
	if left := stepItems + 1 - len(e.ahead); !stale && left > 0 {
		err = r.Scan(storage.Scan{Queue: item.Queue, After: e.ahead[len(e.ahead)-1].id, Limit: left}, func(next inbox.Item) (bool, error) {
			event := forge.ParseWebhook(next.Payload)
			e.ahead, stale = append(e.ahead, laterEvent{next.ID, event}), event.Overtakes(failure)
			return !stale && !timedOut(ctx), nil
		})
	}
	if stale {
		e.evaluations[item.ID] = evaluation{result: inbox.NotMatched}
	}
	return err
}
