package inbox

import "fmt"

// Checks returns the consistency checks for the inbox's tables. Each returns one line per finding.
func Checks() []func(Tx) ([]string, error) {
	return []func(Tx) ([]string, error){findOrphans, FindMiscounts, findInvalidJSON, findBrokenRules}
}

// findOrphans reports rows whose counterpart in another table is missing. Foreign keys would prevent
// most of them, but they would slow down every ack and every removal of an item.
func findOrphans(t Tx) (findings []string, err error) {
	for _, check := range []struct {
		hasTables      bool
		query, finding string
	}{
		{t.HasV4(), `SELECT COUNT(*) AS rows, COALESCE(MIN(n.item_id), 0) AS first FROM note AS n
WHERE NOT EXISTS (SELECT 1 FROM ack AS a WHERE a.subscription_id = n.subscription_id AND a.item_id = n.item_id)`,
			"notes without their ack: %d, the first of item %d"},
		{t.HasV4(), `SELECT COUNT(*) AS rows, COALESCE(MIN(e.item_id), 0) AS first FROM expiry AS e
WHERE NOT EXISTS (SELECT 1 FROM item AS i WHERE i.id = e.item_id AND i.queue_id = e.queue_id)`,
			"times of expiry without their item: %d, the first of item %d"},
		{t.HasV5(), `SELECT COUNT(*) AS rows, COALESCE(MIN(l.item_id), 0) AS first FROM line AS l
WHERE NOT EXISTS (SELECT 1 FROM line_key AS k WHERE k.subscription_id = l.subscription_id AND k.key = l.key AND k.number = l.number)`,
			"ordered jobs whose key is not recorded, so that later jobs can overtake them: %d, the first with id %d; " +
				"stop their workers, and subscribe without --order-by-key and then with it"},
		{t.HasV5(), `SELECT COUNT(*) AS rows, COALESCE(MIN(k.number), 0) AS first FROM line_key AS k
WHERE NOT EXISTS (SELECT 1 FROM line AS l WHERE l.subscription_id = k.subscription_id AND l.number = k.number)`,
			"recorded keys without an ordered job: %d, the first of item %d"},
	} {
		if !check.hasTables {
			continue
		}
		var orphans struct{ Rows, First int64 }
		if _, err := t.Get(&orphans, check.query); err != nil {
			return nil, err
		}
		if orphans.Rows > 0 {
			findings = append(findings, fmt.Sprintf(check.finding, orphans.Rows, orphans.First))
		}
	}
	return findings, nil
}

// FindMiscounts reports the queues whose stored counts differ from their items.
func FindMiscounts(t Tx) (findings []string, err error) {
	var queues []struct {
		Name                      string
		Kept, Newest, Items, Last int64
	}
	err = t.Select(&queues, `
SELECT q.name, q.kept, q.newest_id AS newest, COUNT(i.id) AS items, COALESCE(MAX(i.id), 0) AS last
FROM queue AS q LEFT JOIN item AS i ON i.queue_id = q.id GROUP BY q.id
HAVING q.kept <> items OR newest <> last OR q.next_seq <= COALESCE(MAX(i.seq), 0) ORDER BY q.name`)
	for _, q := range queues {
		findings = append(findings, fmt.Sprintf(
			"the counters of queue %q say %d items up to id %d, but it has %d up to id %d", q.Name, q.Kept, q.Newest, q.Items, q.Last))
	}
	return findings, err
}

// findInvalidJSON reports the queues that contain items whose payload is not JSON (STO-5).
func findInvalidJSON(t Tx) (findings []string, err error) {
	var queues []struct {
		Name         string
		Items, First int64
	}
	err = t.Select(&queues, `
SELECT q.name, COUNT(*) AS items, MIN(i.id) AS first FROM item AS i JOIN queue AS q ON q.id = i.queue_id
WHERE NOT json_valid(i.payload) GROUP BY q.id ORDER BY q.name`)
	for _, q := range queues {
		findings = append(findings, fmt.Sprintf(
			"the queue %q has %d items whose payload is not JSON, the first with id %d", q.Name, q.Items, q.First))
	}
	return findings, err
}

// findBrokenRules reports the subscriptions whose rules cannot be used (STO-5).
func findBrokenRules(t Tx) (findings []string, err error) {
	subs, err := NewReader(t).Subscriptions()
	for _, sub := range subs {
		if sub.Broken != "" {
			findings = append(findings, fmt.Sprintf("subscription %q: %s", sub.Name, sub.Broken))
		}
	}
	return findings, err
}
