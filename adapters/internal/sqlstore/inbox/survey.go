package inbox

import (
	"encoding/json"

	"github.com/tundish-go/tundish/domain/inbox"
	"github.com/tundish-go/tundish/ports/storage"
)

// AllBindings implements [storage.SurveyReader].
func (r Reader) AllBindings() (bindings []inbox.Binding, err error) {
	var b inbox.Binding
	err = r.tx.Scan("SELECT "+bindingColumns+`
FROM subscription AS s CROSS JOIN binding AS b ON b.subscription_id = s.id ORDER BY s.name, b.subscriber`, nil, bindingDest(&b), func() (bool, error) {
		bindings = append(bindings, b)
		return true, nil
	})
	return bindings, err
}

// LastDeliveries implements [storage.SurveyReader]. The range selects the names that start with
// deliveryCounter, because ';' is the character after ':'.
func (r Reader) LastDeliveries() (map[string]int64, error) {
	all := map[string]int64{}
	var name string
	var at int64
	err := r.tx.Scan("SELECT name, value / 1000 FROM counter WHERE name >= 'delivery:' AND name < 'delivery;'", nil, []any{&name, &at}, func() (bool, error) {
		all[name[len(deliveryCounter):]] = at
		return true, nil
	})
	return all, err
}

// Claims implements [storage.SurveyReader].
func (r Reader) Claims() (map[string]storage.Claims, error) {
	all := map[string]storage.Claims{}
	var name string
	var acked, leased int64
	err := r.tx.Scan(`
SELECT name, acked, leased FROM (
  SELECT name, COALESCE((SELECT MAX(item_id) FROM ack WHERE subscription_id = s.id), 0) AS acked,
    COALESCE((SELECT MAX(item_id) FROM lease WHERE subscription_id = s.id), 0) AS leased
  FROM subscription AS s) WHERE acked + leased > 0`, nil, []any{&name, &acked, &leased}, func() (bool, error) {
		all[name] = storage.Claims{Leased: leased > 0, Last: max(acked, leased)}
		return true, nil
	})
	return all, err
}

// Backlogs implements [storage.SurveyReader]: for each position, it returns how many items follow
// it in its queue, and the first of them.
//
// If the seq numbers of a queue have no gaps, it subtracts them instead of counting rows. Gaps
// appear when items other than the oldest are removed. Retention by age does that if an item with a
// higher id has an earlier time. In the query, n is the next item after the position, and o and e
// are the queue's oldest and newest items.
func (r Reader) Backlogs(positions []storage.QueuePosition) ([]storage.Backlog, error) {
	backlogs := make([]storage.Backlog, len(positions))
	list := make([][2]any, len(positions))
	for i, p := range positions {
		list[i] = [2]any{p.Queue, p.After}
	}
	text, err := json.Marshal(list)
	if err != nil {
		return nil, err
	}

	var index int
	var one storage.Backlog
	err = r.tx.Scan(`
SELECT p.key, CASE WHEN q.kept = e.seq - o.seq + 1 THEN e.seq - n.seq + 1
  ELSE (SELECT COUNT(*) FROM item WHERE queue_id = q.id AND id > p.value ->> 1) END, n.id, n.created_ms / 1000
FROM json_each(?) AS p CROSS JOIN queue AS q ON q.name = p.value ->> 0
CROSS JOIN item AS n ON n.id = (SELECT MIN(id) FROM item WHERE queue_id = q.id AND id > p.value ->> 1)
CROSS JOIN item AS o ON o.id = (SELECT MIN(id) FROM item WHERE queue_id = q.id)
CROSS JOIN item AS e ON e.id = q.newest_id`, []any{string(text)}, []any{&index, &one.Count, &one.First, &one.CreatedAt}, func() (bool, error) {
		backlogs[index] = one
		return true, nil
	})
	return backlogs, err
}
