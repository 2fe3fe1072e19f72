package inbox

import (
	"fmt"

	"github.com/tundish-go/tundish/adapters/internal/sqlstore/schema"
)

// Checks returns the consistency checks for the inbox's tables. Each returns one line per finding.
func Checks() []func(Tx) ([]string, error) {
	return []func(Tx) ([]string, error){findOrphans, FindMiscounts, findInvalidJSON, findBrokenRules, findDamagedLines}
}

// findOrphans reports notes whose ack is missing, and expiry times whose item is missing. Foreign
// keys would prevent both, but they would slow down every ack and every removal of an item.
func findOrphans(t Tx) (findings []string, err error) {
	if !t.Has(schema.Times) {
		return nil, nil
	}

	for _, check := range []struct{ query, finding string }{
		{`SELECT COUNT(*) AS rows, COALESCE(MIN(n.item_id), 0) AS first FROM note AS n
WHERE NOT EXISTS (SELECT 1 FROM ack AS a WHERE a.subscription_id = n.subscription_id AND a.item_id = n.item_id)`,
			"notes without their ack: %d, the first of item %d"},
		{`SELECT COUNT(*) AS rows, COALESCE(MIN(e.item_id), 0) AS first FROM expiry AS e
WHERE NOT EXISTS (SELECT 1 FROM item AS i WHERE i.id = e.item_id AND i.queue_id = e.queue_id)`,
			"times of expiry without their item: %d, the first of item %d"},
	} {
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

// findDamagedLines reports the subscriptions for which the tables line and line_key disagree (KEY-4.4).
func findDamagedLines(t Tx) (findings []string, err error) {
	if !t.Has(schema.Lines) {
		return nil, nil
	}
	var subscriptions []string
	err = t.Select(&subscriptions, `
WITH used AS (SELECT subscription_id, key, number FROM line), recorded AS (SELECT subscription_id, key, number FROM line_key)
SELECT name FROM subscription
WHERE id IN (SELECT subscription_id FROM (SELECT * FROM used EXCEPT SELECT * FROM recorded))
   OR id IN (SELECT subscription_id FROM (SELECT * FROM recorded EXCEPT SELECT * FROM used)) ORDER BY name`)
	for _, name := range subscriptions {
		findings = append(findings, fmt.Sprintf("the keys recorded for the subscription %q differ from those of its jobs, which may run out of order; "+
			"stop its workers, and repeat its subscribe command with --order-by-key=false and then with --order-by-key", name))
	}
	return findings, err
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
	// In a damaged database, the rows that were read before an error are still worth reporting.
	subs, err := NewReader(t).Subscriptions()
	for _, sub := range subs {
		if sub.Broken != "" {
			findings = append(findings, fmt.Sprintf("subscription %q: %s", sub.Name, sub.Broken))
		}
	}
	return findings, err
}
