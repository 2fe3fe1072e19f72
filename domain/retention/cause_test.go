package retention

import (
	"testing"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/internal/test/table"
)

// Rules: PUB-3.16
func TestOnlyAFullQueueBlamesItsCountLimit(t *testing.T) {
	type queue struct {
		own, other inbox.Retention
		count      int64
	}
	row := table.Of(t, queue{own: inbox.Retention{MaxItems: 5}, count: 4}, func(q queue) Cause {
		return CauseOfRemoval([]inbox.Retention{q.own, q.other}, q.count)
	})
	row("it has room", NotByLimit, nil)
	row("it is full", ByCount, func(q *queue) { q.count = 5 })
	row("it is full for another publisher", ByCount, func(q *queue) { q.other.MaxItems = 4 })
	row("it has an age limit", PerhapsByAge, func(q *queue) { q.own.MaxAge = 60 })
	row("it has an age limit, and is full", ByCount, func(q *queue) { q.own.MaxAge, q.other.MaxItems = 60, 4 })
}
